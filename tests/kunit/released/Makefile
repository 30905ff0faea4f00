# SPDX-License-Identifier: GPL-2.0
# make check	compare the current core and headers with those of each release (TAP)
CC ?= gcc
CFLAGS := -std=gnu11 -O2 -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare
TODAY := ../../..
RELEASED := ../../lab/released
RELEASES := 2bb225b 0e419a1 7570b97
# The log format of this release is still the current one, so only its numbers are compared.
NEWEST := 22fbbf82

# Build the table of the tree $1.  Early releases have a flat kmod/core, and the first has no clients.c.
build_core = $(CC) $(CFLAGS) -fPIC -shared -Wl,-Bsymbolic -I$1/kmod/core/format -I$1/kmod/core \
	-o $@ core.c \
	$$(find $1/kmod/core | grep -E '/(table|session|dedup|config|entry|clients)\.c$$') \
	$1/userspace/port/port.c

check:
	@bash -c '. ../../lab/cache.sh && skip_without history "the comparison with the releases"' || \
		$(MAKE) compare

compare: tables today.so $(RELEASES:%=released-%.so)
	for commit in $(RELEASES); do \
		echo "# release $$commit" && \
		./tables ./released-$$commit.so ./today.so $(SEED) && \
		../../static/numbers $$commit || exit; \
	done
	../../static/numbers $(NEWEST)

tables: tables.c core.h $(TODAY)/include/paxos/disk.h
	$(CC) $(CFLAGS) -I$(TODAY) -o $@ tables.c -ldl

today.so: core.c core.h $(wildcard $(TODAY)/kmod/core/format/*.[ch] $(TODAY)/include/*/*.h)
	$(call build_core,$(TODAY))

# Not $(shell): a clone without that commit is to fail here, in words.
released-%.so: core.c core.h $(RELEASED)
	released=$$($(RELEASED) $*) && $(call build_core,$$released)

clean:
	rm -f tables *.so

.PHONY: check compare clean
