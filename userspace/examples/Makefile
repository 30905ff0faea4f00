# SPDX-License-Identifier: LGPL-2.1-only
#
# make		build the examples that use libpaxos
# make check	run the example tests, which need neither root nor the module
# make propose	build the netlink example, which needs libnl-genl-3 and linux/paxos.h
# make -C module	build the kernel module

CFLAGS ?= -O2 -g -Wall
programs := $(filter-out propose,$(basename $(wildcard *.c)))
package := libpaxos

all: $(programs)

$(filter test_%,$(programs)): package := libpaxos-testing
propose: package := libnl-genl-3.0

%: %.c
	$(CC) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS) -o $@ $< $(shell pkg-config --cflags --libs $(package))

check: test_counter
	./test_counter
	./test_counter.py

clean:
	rm -f $(programs) propose

.PHONY: all check clean
