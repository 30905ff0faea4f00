# SPDX-License-Identifier: GPL-2.0
# The simulator and related tests of the core in userspace.  See README.md.
CFLAGS ?= -O2 -g
FLAGS := -std=gnu11 -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare -I../kunit/user
SANITIZE := -O1 -g -fno-omit-frame-pointer -fsanitize=address,undefined \
	    -fno-sanitize-recover=all -DSIM_SANITIZED
LDLIBS := -lsodium
SEEDS ?= 300
JOBS ?= 1

# Sources, relative to the top of the tree and without the suffix.
CORE := $(patsubst ../../%.c,%,$(wildcard ../../kmod/core/*.c))
PORT := userspace/port/port
FLIPS := $(patsubst %.c,tests/sim/%,$(wildcard flips*.c))
SIM := $(filter-out $(FLIPS) tests/sim/unit,$(patsubst %.c,tests/sim/%,$(wildcard *.c)))
SEAL := kmod/net/seal tests/kunit/user/chacha20poly1305
KUNIT := $(patsubst ../%.c,tests/%,$(wildcard ../kunit/*_test.c)) \
	 $(addprefix tests/kunit/,fixture script archive user/main)

plain = $(1:%=build/plain/%.o)
sanitized = $(1:%=build/sanitized/%.o)

all: sim sim-san unit flips steady

sim: $(call plain,$(SIM) $(SEAL) $(PORT) $(CORE))
steady: $(call plain,tests/sim/load/steady $(PORT) $(CORE))
sim steady:
	$(CC) $(CFLAGS) -o $@ $^ $(LDLIBS)

sim-san: $(call sanitized,$(SIM) $(SEAL) $(PORT) $(CORE))
unit: $(call sanitized,tests/sim/unit $(PORT) $(CORE))
flips: $(call sanitized,$(FLIPS) $(PORT) $(CORE))
sim-san unit flips:
	$(CC) $(SANITIZE) -o $@ $^ $(LDLIBS)

# mutants.sh links the files that a mutant changes against these.
build/core.a: $(call plain,$(CORE))
	rm -f $@
	$(AR) rcs $@ $^

build/sim.o: $(call plain,$(SIM) $(SEAL) $(PORT))
build/kunit.o: $(call plain,$(KUNIT) $(SEAL))
build/sim.o build/kunit.o:
	$(LD) -r -o $@ $^

build/kunit: build/kunit.o build/core.a
	$(CC) -o $@ $^ $(LDLIBS)

# Optimizing the test cases would take longer than running them.
build/plain/tests/kunit/%_test.o build/plain/tests/kunit/script.o: override CFLAGS := -O0 -w

build/plain/%.o: ../../%.c
	@mkdir -p $(@D)
	$(CC) $(FLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

build/sanitized/%.o: ../../%.c
	@mkdir -p $(@D)
	$(CC) $(FLAGS) $(SANITIZE) -MMD -MP -c -o $@ $<

-include $(wildcard build/*/*/*/*.d build/*/*/*/*/*.d)

test: sim mutants-apply
	./sim --seeds 1..100

check: all
	./unit
	./flips
	./steady
	./sim-san --seeds 1501..1700
	./sim --seeds 101..600
	./sim --seeds 1..360 --with pairs

# Run new seeds for a given time: make soak MINUTES=60 JOBS=2
SECONDS := $(if $(MINUTES),$(shell expr $(MINUTES) \* 60),$(or $(SECONDS),600))

soak: sim
	./sim --soak $(SECONDS) --jobs $(JOBS) $(if $(FROM),--from $(FROM))

mutants:
	./mutants.sh -s $(SEEDS)

mutants-apply:
	./mutants.sh -n

clean:
	rm -rf build sim sim-san unit flips steady

.PHONY: all test check soak mutants mutants-apply clean
