# SPDX-License-Identifier: GPL-2.0
# make check	compare the current core and headers with those of each release (TAP)
CC ?= gcc
CFLAGS := -std=gnu11 -O2 -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare
TODAY := ../../..
RELEASED := ../../lab/released
RELEASES := $(shell awk '/^[0-9]/ { print $$1 }' ../../lab/releases)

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
