# SPDX-License-Identifier: GPL-2.0
#
#	make check		the directed tests and SEEDS simulations, with sanitizers
#	make mutants		check that these tests catch deliberate bugs; MUTANT=text selects
#	make fuzz SECONDS=n	run each fuzz target for that long
#	make clean
CLANG ?= clang-22
LIB ?= ../../userspace/lib
OUT ?= build
SEEDS ?= 1 60
SECONDS ?= 20

include ../kunit/user/sanitize.mk
flags := -std=gnu23 -O1 -g1 -Wall -Wextra $(if $(filter 1,$(WERROR)),-Werror) -Wno-unused-parameter \
	-Wno-missing-field-initializers -Wno-sign-compare -U_FORTIFY_SOURCE $(sanitizers)
includes := -D_GNU_SOURCE -I../../include/uapi -I../../include -I$(LIB) -I$(LIB)/testing/model \
	$(shell pkg-config --cflags libnl-genl-3.0 libxxhash)
export UBSAN_OPTIONS := print_stacktrace=1
# The tests create many short-lived files, and never need them on a disk.
export TMPDIR ?= $(shell test -w /dev/shm && echo /dev/shm || echo /tmp)

library := health journal history names $(filter-out log/link testing/%, \
	$(patsubst $(LIB)/%.c,%,$(wildcard $(LIB)/*/*.c)))
client := address calls decode events ipc journal module number proposals queued stats log/link
sockets := genl_connect genl_ctrl_resolve genl_ctrl_resolve_grp nl_socket_add_membership \
	setsockopt poll sendto recvfrom
model := $(basename $(wildcard model/*.c)) trimming \
	$(patsubst $(LIB)/%.c,lib/%,$(wildcard $(LIB)/testing/model/*.c))
targets := entries files messages backups netlink

all: $(OUT)/cases $(OUT)/sim

check: all
	$(OUT)/cases
	$(OUT)/sim $(SEEDS)

mutants:
	../lab/run-mutants -k '$(MUTANT)' *.mutants

fuzz: $(targets:%=$(OUT)/fuzz-%)
	../fuzz/run $(SECONDS) $^

$(OUT)/cases $(OUT)/mutant-cases: $(patsubst %.c,$(OUT)/gcc/%.o,$(wildcard cases/*.c))
$(OUT)/sim $(OUT)/mutant-sim: $(OUT)/gcc/sim.o
$(OUT)/cases $(OUT)/sim: $(OUT)/gcc/library.a
$(OUT)/mutant-cases $(OUT)/mutant-sim: $(OUT)/mutant.a
$(addprefix $(OUT)/,cases sim mutant-cases mutant-sim): $(model:%=$(OUT)/gcc/%.o)
	$(CC) $(flags) -o $@ $(filter %.o,$^) $(filter %.a,$^) -lxxhash

# For *.mutants: $(OUT)/mutant.c replaces the library's file ORIGINAL.c.
$(OUT)/mutant.o: $(OUT)/mutant.c
	$(CC) $(flags) $(includes) -w -iquote $(LIB)/$(dir $(ORIGINAL)) -c -o $@ $<

$(OUT)/mutant.a: $(OUT)/mutant.o $(patsubst %,$(OUT)/gcc/lib/%.o,$(filter-out $(ORIGINAL),$(library)))
	$(call redirect,system_,$(file <intercepted))

$(OUT)/fuzz-netlink: $(addprefix $(OUT)/clang/,fuzz/netlink.o fuzz/fuzz.o model/util.o \
	lib/testing/model/base.o client.a)
	$(CLANG) $(flags) -fsanitize=fuzzer -o $@ $^ $(shell pkg-config --libs libnl-genl-3.0)

$(OUT)/fuzz-%: $(addprefix $(OUT)/clang/,fuzz/%.o fuzz/fuzz.o fuzz/program.o $(model:=.o) library.a)
	$(CLANG) $(flags) -fsanitize=fuzzer -o $@ $^ -lxxhash

# Archives the prerequisites, and prefixes their references to the functions $(2) with $(1).
redirect = rm -f $@ && $(AR) qcs $@ $(filter %.o,$^) && \
	objcopy $(foreach name,$(2),--redefine-sym $(name)=$(1)$(name)) $@

$(OUT)/gcc/library.a: $(library:%=$(OUT)/gcc/lib/%.o)
$(OUT)/clang/library.a: $(library:%=$(OUT)/clang/lib/%.o)
$(OUT)/gcc/library.a $(OUT)/clang/library.a: intercepted
	$(call redirect,system_,$(file <intercepted))

$(OUT)/clang/client.a: $(client:%=$(OUT)/clang/lib/%.o)
	$(call redirect,fake_,$(sockets))

$(OUT)/gcc/lib/%.o: $(LIB)/%.c
	@mkdir -p $(@D)
	$(CC) $(flags) $(includes) -MMD -MP -c -o $@ $<

$(OUT)/%/trimming.o: ../../kmod/core/trimming/rules.c
	@mkdir -p $(@D)
	$(if $(filter clang,$*),$(CLANG),$(CC)) $(flags) -MMD -MP -c -o $@ $<

$(OUT)/gcc/%.o: %.c
	@mkdir -p $(@D)
	$(CC) $(flags) $(includes) -MMD -MP -c -o $@ $<

# Only the library's coverage guides the fuzzer.
$(OUT)/clang/lib/%.o: $(LIB)/%.c
	@mkdir -p $(@D)
	$(CLANG) $(flags) $(includes) -fsanitize=fuzzer-no-link -MMD -MP -c -o $@ $<

$(OUT)/clang/lib/testing/%.o: $(LIB)/testing/%.c
	@mkdir -p $(@D)
	$(CLANG) $(flags) $(includes) -MMD -MP -c -o $@ $<

$(OUT)/clang/%.o: %.c
	@mkdir -p $(@D)
	$(CLANG) $(flags) $(includes) -MMD -MP -c -o $@ $<

-include $(shell find $(OUT) -name '*.d' 2>/dev/null)

clean:
	rm -rf $(OUT)

.PHONY: all check mutants fuzz clean
.SECONDARY:
.DELETE_ON_ERROR:
