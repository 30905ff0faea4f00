# SPDX-License-Identifier: GPL-2.0
#
#	make user			build and run the suites in userspace, with sanitizers
#	make KERNELDIR=<build tree>	paxos_kunit.ko, for a kernel that has KUnit
#	make clean
KERNELDIR ?= $(shell . "$$(../lab/kernel.sh debug)/env" && echo "$$KERNELDIR")

CORE := ../../kmod/core
include ../../userspace/port/core.mk
tests := $(patsubst %.c,%,$(filter-out disk/%,$(wildcard */*_test.c))) fixture script archive

modules:
	$(MAKE) -C "$(KERNELDIR)" M="$(CURDIR)" W=1 KBUILD_MODPOST_WARN= modules

include user/sanitize.mk
user_flags = $(sanitize) -Wdeclaration-after-statement -Iuser
objects := $(call core_objects,user/build/core) $(tests:%=user/build/%.o) user/build/main.o \
	user/build/seal.o user/build/chacha20poly1305.o \
	$(patsubst %,user/build/sm-%.o,sm updates checkpoints space)

user: user/build/kunit
	UBSAN_OPTIONS=print_stacktrace=1 user/build/kunit $(TEST)

user/build/kunit: $(objects)
	$(CC) $(user_flags) -o $@ $^ -lsodium

user/build/core/%.o: $(CORE)/%.c
	@mkdir -p $(@D)
	$(CC) $(sanitize) -MMD -MP -c -o $@ $<

user/build/sm-%.o: ../../kmod/machine/%.c | user/build
	$(CC) $(sanitize) -MMD -MP -c -o $@ $<

user/build/seal.o: ../../kmod/net/seal.c | user/build
	$(CC) $(user_flags) -MMD -MP -c -o $@ $<

user/build/%.o: %.c
	@mkdir -p $(@D)
	$(CC) $(user_flags) -MMD -MP -c -o $@ $<

user/build/%.o: user/%.c | user/build
	$(CC) $(user_flags) -MMD -MP -c -o $@ $<

user/build:
	mkdir -p $@

-include $(objects:.o=.d)

clean:
	$(MAKE) -C disk clean
	$(MAKE) -C released clean
	rm -rf user/build
	rm -f core_*.c sm_*.c seal.c cipher.c *.o */*.o .*.cmd */.*.cmd *.ko *.mod *.mod.c \
		.module-common.o Module.symvers modules.order

.PHONY: modules user clean
