# SPDX-License-Identifier: GPL-2.0
# Fuzzing: the core, and the tool's files, under clang's libFuzzer, with sanitizers.
# See README.md.
CLANG ?= clang-22
SECONDS ?= 20
CORE ?= ../../kmod/core
OUT := bin
include ../../userspace/port/core.mk
include ../kunit/user/sanitize.mk

FLAGS := -std=gnu23 -O1 -g -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare \
	 -Wno-missing-field-initializers $(sanitizers)
FUZZED := $(FLAGS) -fsanitize=fuzzer-no-link

TARGETS := message journal node path conf lock
TOOL := ../../userspace/paxosctl
TOOL_OBJECTS := $(patsubst %,$(OUT)/tool_%.o, \
		address clock number cli/args config/conf cli/output config/setting cli/suggest \
		cli/option cli/text)
TOOL_FLAGS := -D_GNU_SOURCE -I../../include/uapi -I../../include \
	      $(shell pkg-config --cflags jansson uuid)
LOCK_OBJECTS := $(OUT)/lock.o $(OUT)/lock_entry.o $(OUT)/lock_machine.o
MACHINE_OBJECTS := $(patsubst %,$(OUT)/machine_%.o,sm updates checkpoints space)
CORE_OBJECTS := $(call core_objects,$(OUT)/core)

all: $(TARGETS:%=$(OUT)/%) $(OUT)/seeds

# The lock machine is small and its coverage stops growing early, so it gets a fifth of the time.
seconds = $(if $(filter lock,$1),$$((($(SECONDS) + 4) / 5)),$(SECONDS))

fuzz: all
	status=0; $(foreach target,$(TARGETS),./run $(call seconds,$(target)) -len_control=0 \
		-entropic=0 $(OUT)/$(target) || status=1;) exit $$status

$(OUT)/message $(OUT)/journal: $(OUT)/%: $(OUT)/%.o $(OUT)/port.o $(CORE_OBJECTS)
	$(CLANG) $(FLAGS) -fsanitize=fuzzer -o $@ $^

$(OUT)/node: $(OUT)/node.o $(OUT)/peer.o $(OUT)/world.o $(OUT)/port.o $(CORE_OBJECTS)
	$(CLANG) $(FLAGS) -fsanitize=fuzzer -o $@ $^

$(OUT)/path: $(OUT)/path.o $(OUT)/port.o $(CORE_OBJECTS)
	$(CLANG) $(FLAGS) -fsanitize=fuzzer -Wl,--wrap=paxos_buf_new -o $@ $^

$(OUT)/conf: $(OUT)/conf.o $(TOOL_OBJECTS)
	$(CLANG) $(FLAGS) -fsanitize=fuzzer -o $@ $^ $(shell pkg-config --libs jansson uuid)

$(OUT)/lock: $(LOCK_OBJECTS) $(MACHINE_OBJECTS) $(OUT)/port.o
	$(CLANG) $(FLAGS) -fsanitize=fuzzer -o $@ $^

$(OUT)/seeds: $(OUT)/seeds.o $(OUT)/port.o $(CORE_OBJECTS)
	$(CLANG) $(FUZZED) -o $@ $^

# The port is not what is looked for.
$(OUT)/port.o: ../../userspace/port/port.c | $(OUT)
	$(CLANG) $(FLAGS) -MMD -MP -c -o $@ $<

$(OUT)/core/%.o: $(CORE)/%.c
	@mkdir -p $(@D)
	$(CLANG) $(FUZZED) -MMD -MP -c -o $@ $<

$(OUT)/lock.o: ../locks/fuzz/lock.c | $(OUT)
	$(CLANG) $(FUZZED) -MMD -MP -c -o $@ $<

$(OUT)/lock_%.o: ../../kmod/lock/%.c | $(OUT)
	$(CLANG) $(FUZZED) -MMD -MP -c -o $@ $<

$(OUT)/machine_%.o: ../../kmod/machine/%.c | $(OUT)
	$(CLANG) $(FUZZED) -MMD -MP -c -o $@ $<

$(OUT)/tool_%.o: $(TOOL)/%.c | $(OUT)
	@mkdir -p $(@D)
	$(CLANG) $(FUZZED) $(TOOL_FLAGS) -MMD -MP -c -o $@ $<

$(OUT)/tool_%.o: $(TOOL)/../lib/%.c | $(OUT)
	$(CLANG) $(FUZZED) $(TOOL_FLAGS) -MMD -MP -c -o $@ $<

# Its checks walk every queue after each step, and tracing them would take most of the time.
$(OUT)/path.o: override FUZZED := $(FLAGS)
# A small table brings its limits within reach of short inputs.
$(LOCK_OBJECTS): override FUZZED += -DLOCK_REQUESTS=6
$(OUT)/conf.o: override FUZZED += $(TOOL_FLAGS)
$(OUT)/%.o: %.c | $(OUT)
	$(CLANG) $(FUZZED) -MMD -MP -c -o $@ $<

$(OUT):
	mkdir -p $@

-include $(wildcard $(OUT)/*.d $(OUT)/*/*.d $(OUT)/*/*/*.d)

clean:
	rm -rf $(OUT)

.PHONY: all fuzz clean
