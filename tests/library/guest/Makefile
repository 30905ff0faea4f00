# SPDX-License-Identifier: GPL-2.0
# The programs are static because those start faster in an emulator.
CFLAGS ?= -O2 -g
root := ../../..
library := $(root)/userspace/lib/libpaxos.a
link = mkdir -p build && $(root)/tests/lab/link-static \
	$(CC) $(CFLAGS) -std=gnu23 -Wall -Wextra $(if $(filter 1,$(WERROR)),-Werror) \
	-I$(root)/include \
	-o $@ $^ $(shell pkg-config --static --libs libnl-genl-3.0 libxxhash)

all: build/kv build/kv-stale build/kv-faulty build/kv-stored build/ballast build/conformance

$(library):
	$(MAKE) -C $(root)/userspace

build/kv: $(root)/userspace/examples/kv.c $(library)
	$(link)

build/kv-stale: $(root)/userspace/examples/kv.c stale.c $(library)
	$(link) -Wl,--wrap=paxos_open,--wrap=paxos_read

build/kv-faulty: $(root)/userspace/examples/kv.c faulty.c $(library)
	$(link) -Wl,--wrap=paxos_open

build/kv-stored: $(root)/userspace/examples/kv.c stored.c $(library)
	$(link) -Wl,--wrap=paxos_open

# RELEASED is the built userspace directory of a release.  The file's age cannot show which
# release it has, so it is always linked again.
.PHONY: build/kv-released
build/kv-released: $(root)/userspace/examples/kv.c stored.c $(RELEASED)/lib/libpaxos.a
	$(link) -Wl,--wrap=paxos_open

build/ballast: ballast.c $(library)
	$(link)

build/conformance: ../conformance/suite.c ../conformance/kernel.c $(library)
	$(link)

clean:
	rm -rf build

.PHONY: all clean
