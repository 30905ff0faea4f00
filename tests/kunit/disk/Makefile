# SPDX-License-Identifier: GPL-2.0
#
#	make check	build and run, with sanitizers; TEST=text runs those whose name contains it,
#			SEED=n draws other schedules
#	make clean
KMOD := ../../../kmod
KUNIT := ../user
CORE := $(KMOD)/core
include ../../../userspace/port/core.mk

include $(KUNIT)/sanitize.mk
flags = $(sanitize) -Wdeclaration-after-statement -I$(KUNIT)
# Of the kernel's headers kernel.h has what is used; they are empty.
headers := $(filter-out linux/types.h,$(sort $(shell sed -n 's/^\#include <\(.*\)>$$/\1/p' \
	$(KMOD)/*.h $(KMOD)/engine/*.h $(KMOD)/status/*.h $(KMOD)/net/*.h $(KMOD)/disk/*.[ch] \
	$(KMOD)/net/peers.c)))
empty_headers := $(headers:%=build/include/%)
kernel := -D_GNU_SOURCE -D_PAXOS_TRACE_H -D_PAXOS_COMPAT_H -include kernel.h -Ibuild/include

disk := archive journal log marks recovery replay sizing stream super tables updates values
objects := $(disk:%=build/disk_%.o) $(patsubst %.c,build/%.o,$(wildcard *.c))
shared := $(call core_objects,$(KUNIT)/build/core) \
	$(KUNIT)/build/fixture.o $(KUNIT)/build/archive.o $(KUNIT)/build/main.o

check: build/disk
	UBSAN_OPTIONS=print_stacktrace=1 build/disk $(TEST)

build/disk: $(objects) $(shared)
	$(CC) $(flags) -o $@ $^

build/disk_%.o: $(KMOD)/disk/%.c | $(empty_headers)
	$(CC) $(kernel) $(flags) -MMD -MP -c -o $@ $<

build/%.o: %.c | $(empty_headers)
	$(CC) $(kernel) $(flags) -MMD -MP -c -o $@ $<

$(empty_headers):
	@mkdir -p $(@D) && touch $@

$(shared) &: FORCE
	$(MAKE) -s -C .. $(shared:../%=%)

-include $(objects:.o=.d)

clean:
	rm -rf build

.PHONY: check clean FORCE
