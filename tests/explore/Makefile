# SPDX-License-Identifier: GPL-2.0
# The exhaustive search of the core.  See README.md.
TOP := ../..
CFLAGS ?= -O2 -g1
FLAGS := -std=gnu23 -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare -include overrides.h
# States are compared as bytes, so structures must have no padding.
FLAGS += -fpack-struct -Wno-address-of-packed-member -Wno-pragmas

CORE := $(TOP)/kmod/core
include $(TOP)/userspace/port/core.mk

REPLICA := $(call core_objects,build/kmod/core) build/userspace/port/port.o
SEARCH := $(patsubst %.c,build/tests/explore/%.o,$(wildcard *.c))

explore: $(SEARCH) build/core.a
	$(CC) $(CFLAGS) -o $@ $^

# The core runs rarely, so optimizing it would take longer than it saves.
$(REPLICA): override CFLAGS := -O0

build/core.a: $(REPLICA)
build/search.a: $(SEARCH)
build/core.a build/search.a:
	rm -f $@
	$(AR) rcs $@ $^

build/%.o: $(TOP)/%.c Makefile
	@mkdir -p $(@D)
	$(CC) $(FLAGS) -I$(TOP) $(CFLAGS) -MMD -MP -c -o $@ $<

-include $(REPLICA:.o=.d) $(SEARCH:.o=.d)

# Link the program MUTANT.  Changed SOURCES, whose headers are in TREE, replace archive members.
mutant: build/search.a build/core.a
	$(CC) $(FLAGS) -I$(TREE) -I. -w -o $(MUTANT) $(SOURCES) $^

check: explore
	./run budgets
	./selftest

lab: explore
	./run budgets-long
	../lab/run-mutants explore.mutants

full: explore
	./run budgets-full

clean:
	rm -rf build explore

.PHONY: mutant check lab full clean
