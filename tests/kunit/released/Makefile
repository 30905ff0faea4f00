# SPDX-License-Identifier: GPL-2.0
# make check	compare the current core and headers with those of each release (TAP)
CC ?= gcc
CFLAGS := -std=gnu11 -O2 -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare
TODAY := ../../..
RELEASED := ../../lab/released
RELEASES := 2bb225b 0e419a1 7570b97 22fbbf82 3465a736

check:
	@bash -c '. ../../lab/cache.sh && skip_without history "the comparison with the releases"' || \
		$(MAKE) compare

compare: tables
	set -e; today=$$(./build-core $(TODAY) $(CC) $(CFLAGS)); \
	for release in $(or $(RELEASES),$(error the list of releases is empty)); do \
		echo "# release $$release"; \
		tree=$$($(RELEASED) $$release); \
		core=$$(./build-core "$$tree" $(CC) $(CFLAGS)); \
		./tables "$$core" "$$today" $(SEED); \
		../../static/numbers $$release; \
	done

tables: tables.c core.h $(TODAY)/include/paxos/disk.h
	$(CC) $(CFLAGS) -I$(TODAY) -o $@ tables.c -ldl

clean:
	rm -f tables *.so

.PHONY: check compare clean
