# SPDX-License-Identifier: GPL-2.0
# The simulator and related tests of the core in userspace.  See README.md.
CFLAGS ?= -O2 -g1
FLAGS := -std=gnu23 -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare -I../kunit/user
LDLIBS := -lsodium
SEEDS ?= 300
JOBS ?= 1
LOCK_SEEDS ?= 1..30

CORE := ../../kmod/core
include ../../userspace/port/core.mk
include ../kunit/user/sanitize.mk

# Sources, relative to the top of the tree and without the suffix.
REPLICA := $(core_sources:../../%.c=%)
PORT := userspace/port/port
FLIPS := $(patsubst %.c,tests/sim/%,$(wildcard flips/*.c))
SIM := $(filter-out tests/sim/unit,$(patsubst %.c,tests/sim/%,$(wildcard *.c check/*.c)))
SEAL := kmod/net/seal tests/kunit/user/chacha20poly1305
MACHINE := $(addprefix kmod/machine/,sm updates checkpoints space)
KUNIT := $(patsubst ../%.c,tests/%,$(filter-out ../kunit/disk/%,$(wildcard ../kunit/*/*_test.c))) \
	 $(addprefix tests/kunit/,fixture script archive user/main)
SALVAGE := tests/sim/salvage/salvage userspace/paxosctl/inspect/reader \
	   $(addprefix userspace/paxosctl/recover/,survey merge rescue conditions histories)
SHAPES := $(addprefix tests/sim/shapes/,run trims kept housekeeping)
DRIVER := tests/sim/machine/driver $(MACHINE)
MACHINE_SIM := $(addprefix tests/sim/machine/,application run) $(DRIVER)
LOCK := kmod/lock/entry kmod/lock/machine
LOCK_SIM := $(addprefix tests/locks/sim/,check holder host outage run) $(LOCK)
LOCK_UNIT := tests/locks/sim/unit $(LOCK) $(MACHINE) $(PORT)
# A small table is often full.
LOCK_SIZES := -DLOCK_REQUESTS=8

plain = $(1:%=build/plain/%.o)
sanitized = $(1:%=build/sanitized/%.o)

all: sim sim-san unit flips/flips steady sim-salvage sim-shapes sim-machine sim-locks unit-locks

sim: $(call plain,$(SIM) $(SEAL) $(PORT) $(REPLICA))
steady: $(call plain,tests/sim/load/steady $(PORT) $(REPLICA))
sim-locks: $(call plain,$(SIM) $(SEAL) $(PORT) $(REPLICA) $(DRIVER) $(LOCK_SIM))
sim-salvage: $(call plain,$(SIM) $(SEAL) $(PORT) $(REPLICA) $(SALVAGE))
sim-machine: $(call plain,$(SIM) $(SEAL) $(PORT) $(REPLICA) $(MACHINE_SIM))
sim-shapes: $(call plain,$(SIM) $(SEAL) $(PORT) $(REPLICA) $(SHAPES))
sim steady sim-salvage sim-shapes sim-machine sim-locks:
	$(CC) $(CFLAGS) -o $@ $^ $(LDLIBS)

sim-san: $(call sanitized,$(SIM) $(SEAL) $(PORT) $(REPLICA))
unit: $(call sanitized,tests/sim/unit $(PORT) $(REPLICA))
flips/flips: $(call sanitized,$(FLIPS) $(PORT) $(REPLICA))
unit-locks: $(call sanitized,$(LOCK_UNIT))
sim-san unit flips/flips unit-locks:
	$(CC) $(sanitize) -o $@ $^ $(LDLIBS)

# link-mutant links the files that a mutant changes against these.
build/core.a: $(call plain,$(REPLICA) $(MACHINE))
	rm -f $@
	$(AR) rcs $@ $^

build/sim.o: $(call plain,$(SIM) $(SEAL) $(PORT))
build/kunit.o: $(call plain,$(KUNIT) $(SEAL))
build/sim-machine.o: build/sim.o $(call plain,$(filter tests/%,$(MACHINE_SIM)))
build/sim.o build/kunit.o build/sim-machine.o:
	$(LD) -r -o $@ $^

build/kunit: build/kunit.o build/core.a
	$(CC) -o $@ $^ $(LDLIBS)

# These print a digest of all that the core produces.  See digest/same-behavior.
DIGESTED := replica_step replica_flush replica_view paths_next batch_encode

build/sim-digest build/kunit-digest: build/%-digest: $(call plain,tests/sim/digest/digest) \
		build/%.o build/core.a
	$(CC) $(DIGESTED:%=-Wl,--wrap=paxos_%) -o $@ $^ $(LDLIBS)

# Link the file CHANGED of a mutated TREE, as the program MUTANT.
unchanged = $(filter-out %/$(CHANGED:.c=.o),$(filter %.o %.a,$^))

mutant-sim-locks: sim-locks $(call plain,$(LOCK_SIM) $(DRIVER)) build/sim.o build/core.a
	$(CC) -w -s $(LOCK_SIZES) -o $(MUTANT) $(TREE)/$(CHANGED) $(unchanged) $(LDLIBS)

mutant-sim-shapes: sim-shapes $(call plain,$(SHAPES)) build/sim.o build/core.a
	$(CC) -w -s -O2 -o $(MUTANT) $(TREE)/$(CHANGED) $(unchanged) $(LDLIBS)

mutant-unit-locks: unit-locks $(call sanitized,$(LOCK_UNIT))
	$(CC) -w -c -o $(MUTANT).o $(TREE)/$(CHANGED)
	$(CC) $(sanitize) -o $(MUTANT) $(MUTANT).o $(unchanged) $(LDLIBS)

# Optimizing the test cases would take longer than running them.
build/plain/tests/kunit/%_test.o build/plain/tests/kunit/script.o: override CFLAGS := -O0 -w

$(call plain,$(LOCK_SIM)): FLAGS += $(LOCK_SIZES)
$(call plain,$(SALVAGE)): FLAGS += -D_GNU_SOURCE -I../../include -I../../include/uapi \
	$(shell pkg-config --cflags libnl-genl-3.0)
$(call sanitized,$(SIM) $(SEAL)): DEFINES := -I../kunit/user -DSIM_SANITIZED

build/plain/%.o: ../../%.c
	@mkdir -p $(@D)
	$(CC) $(FLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

build/sanitized/%.o: ../../%.c
	@mkdir -p $(@D)
	$(CC) $(sanitize) $(DEFINES) -MMD -MP -c -o $@ $<

-include $(wildcard build/*/*/*/*.d build/*/*/*/*/*.d)

# Parts that run at the same time share this directory, so they build under a lock.
locked_make = flock . $(MAKE)

test:
	+$(locked_make) sim unit-locks layers
	./sim --seeds 1..100
	./sim --seeds 1..40 --with streams --without wide,fork
	./unit-locks

check: test
	$(MAKE) variants

variants:
	+$(locked_make) all digest
	$(MAKE) locks
	./unit
	flips/flips 1000
	./steady
	./sim-san --seeds 1541..1550
	./sim --seeds 1..36 --with pairs --without wide,fork
	./sim --seeds 1..12 --with overload --without wide
	./sim --seeds 1..20 --with handover --deliveries 300
	./sim --seed 1 --with bulk
	./sim --seeds 1..15 --with tie-breakers,distance,unequal-disks,broken-link,lagging-voter
	./sim-salvage --seeds 1..10 --without harm,twin,slowness
	./sim-shapes --seeds 1..14
	./sim-shapes --seeds 1..6 --with housekeeping
	./sim-machine --seeds 1..30

# The ranges of seeds continue those of "check".
lab:
	+$(locked_make) sim sim-san sim-salvage sim-shapes sim-machine flips/flips
	flips/flips $(if $(LONG),10000,2000 2)
	./sim-san --seeds 1551..$(if $(LONG),1740,1620)
	./sim --seeds 101..600
	./sim --seeds 37..$(if $(LONG),360,216) --with pairs
	./sim --seeds 41..$(if $(LONG),2000,200) --with streams
	./sim --seeds 1..36 --with streams,pairs
	./sim --seeds 1..20 --with streams,small-ring,upgrade
	./sim --seeds 1..30 --with wide,small-ring,changes
	./sim --seeds 1..$(if $(LONG),1000,60) --with fork --deliveries 300
	./sim --seeds 1..3 --with forgotten-winner
	./sim --seeds 13..$(if $(LONG),400,60) --with overload
	./sim --seeds 2..4 --with bulk
	./sim --seeds 16..150 --with tie-breakers,distance,unequal-disks
	./sim-salvage --seeds 11..60 --without harm,twin,slowness
	./sim-shapes --seeds 15..200
	./sim-shapes --seeds 7..$(if $(LONG),400,60) --with housekeeping
	./sim-machine --seeds 31..$(if $(LONG),1000,400)

layers: $(call plain,$(REPLICA))
	../static/layers core build/plain/kmod/core

seed_digest = "$$(build/sim-digest --seed $1 | grep '^digest ')"

digest: build/sim-digest
	[ $(call seed_digest,1) = $(call seed_digest,1) ] && \
		[ $(call seed_digest,1) != $(call seed_digest,2) ] && \
		echo "ok - the digest is repeatable, and depends on the run"

# The last command shows that an overlap is noticed: a stopped clock is outside the guarantee.
locks:
	+$(locked_make) sim-locks
	./sim-locks --seeds $(LOCK_SEEDS) && echo "ok - locks are safe in seeds $(LOCK_SEEDS)"
	./sim-locks --failures 100 --with lock-frozen-clocks --without lock-lemmas | \
		grep -m1 '^seed .*: overlap' && echo "ok - a host that pauses with its clock overlaps"

locks-day:
	+$(locked_make) sim-locks
	./sim-locks --seed 1 --with lock-day --without basic && \
		./sim-locks --seed 1 --with $(if $(LONG),lock-day,lock-hours),basic && \
		echo "ok - the smallest journal survives flapping hosts, in both modes"
	./sim-locks --seeds 1..6 --with lock-outage,lock-hours && \
		echo "ok - it also survives hours of ballots that choose nothing"

# Run new seeds for a given time: make soak MINUTES=60 JOBS=2
SECONDS := $(if $(MINUTES),$(shell expr $(MINUTES) \* 60),$(or $(SECONDS),600))

soak: sim
	./sim --soak $(SECONDS) --jobs $(JOBS) $(if $(FROM),--from $(FROM))

mutants:
	SEEDS=$(SEEDS) ../lab/run-mutants -k '$(MUTANT)' *.mutants

mutants-apply:
	../lab/run-mutants -n

clean:
	rm -rf build sim sim-san unit flips/flips steady sim-salvage sim-shapes sim-machine sim-locks \
		unit-locks

.PHONY: all test check variants lab layers digest locks locks-day soak mutants mutants-apply \
	mutant-sim-locks mutant-sim-shapes mutant-unit-locks clean
