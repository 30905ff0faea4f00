# SPDX-License-Identifier: GPL-2.0
#
# make [all]	what the selftests need in the guest besides paxosctl: programs, static,
#		since the folder is copied there without any library, and a library; and the
#		example for programs, whose libraries paxosctl brings.  In bin/ is what tests
#		start all the time, static too: an emulated processor takes 10 ms to start such
#		a program, and 60 ms if it has to be linked with its libraries first

CFLAGS ?= -O2 -g
WARNINGS := -std=gnu23 -Wall -Wextra $(if $(filter 1,$(WERROR)),-Werror)
clients := rawclient swarm callers channel sockets report ordered ask
lock_clients := bin/lockcalls bin/lockload bin/escape
# What asks three Redis, and what judges their answers.
redis := redis-load redis-clients redis-linear

tool := ../../userspace/paxosctl/paxosctl
# NAME: a variable of the tool's own Makefile
of_tool = $(shell cd ../../userspace && printf 'print:\n\t@echo $$($1)\n' | \
	$(MAKE) -s --no-print-directory -f Makefile -f - print)
all: $(clients) misled wire liar starts $(redis) inject.so example bin/paxosctl bin/nsenter \
	bin/witness bin/terminal bin/diskpack $(lock_clients)

$(tool):
	$(MAKE) -C ../../userspace

# Of the same objects.
bin/paxosctl: $(tool) | bin
	../lab/link-static $(CC) -s -o $@ $(addprefix ../../userspace/,$(call of_tool,objects)) \
		$(shell pkg-config --static --libs $(call of_tool,PACKAGES)) -lm

bin/nsenter bin/terminal bin/diskpack: bin/%: programs/%.c | bin
	$(CC) $(WARNINGS) $(CFLAGS) -static -s -o $@ $<

bin/witness: bin/%: locks/programs/%.c | bin
	$(CC) -D_GNU_SOURCE $(WARNINGS) $(CFLAGS) -pthread -static -s -o $@ $<

$(lock_clients): bin/%: locks/programs/%.c locks/programs/lockdev.c locks/programs/lockdev.h \
		../../include/uapi/linux/paxos_lock.h | bin
	$(CC) -D_GNU_SOURCE -I../../include/uapi $(WARNINGS) $(CFLAGS) -static -s -o $@ $< \
		locks/programs/lockdev.c

bin:
	mkdir $@

$(clients): %: programs/%.c programs/raw.c programs/raw.h ../../include/uapi/linux/paxos.h
	$(CC) -D_GNU_SOURCE -I../../include/uapi $(WARNINGS) $(CFLAGS) -static -s -o $@ $< \
		programs/raw.c

ask: names.h

# The names, types and numbers of the netlink commands and attributes.
names.h: ../../include/uapi/linux/paxos.h
	sed -nE -e '/_A_(UNSPEC|PAD|MAX):/d; s/: \w+ bytes/: binary/; s/nest of enum paxos_(\w+)_attr/\1/' \
		-e 's/^ \* @(PAXOS_(([A-Z]+)_)?A_(\w+)): (\w+).*/{ "\L\3", "\4\E", "\5", \1 },/p' \
		-e 's/^\t(PAXOS_CMD_(\w+)),/{ "cmd", "\L\2\E", "", \1 },/p' $< >$@

misled: programs/misled.c ../../include/paxos/disk.h
	$(CC) $(WARNINGS) $(CFLAGS) -static -s -o $@ $<

wire: programs/wire.c
	$(CC) -D_GNU_SOURCE $(WARNINGS) $(CFLAGS) -static -s -o $@ $<

CORE := ../../kmod/core
include ../../userspace/port/core.mk

# Datagrams as the module makes them, of what the fuzzer's peers say.
lies := ../fuzz/peer.c ../../kmod/net/seal.c ../kunit/user/chacha20poly1305.c

liar: programs/liar.c $(lies) $(wildcard ../fuzz/*.h ../../kmod/net/*.h) $(tool)
	$(CC) -D_GNU_SOURCE -I../kunit/user $(WARNINGS) -Wno-stringop-overflow -Wno-sign-compare -Wno-unused-parameter \
		-Wno-missing-field-initializers $(CFLAGS) -static -s -o $@ programs/liar.c \
		$(lies) $(addprefix ../../userspace/,$(call of_tool,core)) -lsodium

layout := ../../kmod/core/format/superblock.c ../../userspace/port/port.c

starts: programs/starts.c programs/raw.c programs/raw.h $(layout) $(core_headers)
	$(CC) -D_GNU_SOURCE -I../../include/uapi $(WARNINGS) -Wno-sign-compare -Wno-unused-parameter \
		$(CFLAGS) -static -s -o $@ programs/starts.c programs/raw.c $(layout)

$(redis): redis-%: redis/programs/%.c redis/programs/history.h redis/programs/dial.h
	$(CC) -D_GNU_SOURCE $(WARNINGS) $(CFLAGS) -pthread -static -s -o $@ $<

inject.so: programs/inject.c
	$(CC) -D_GNU_SOURCE $(WARNINGS) $(CFLAGS) -fPIC -shared -o $@ $<

example: ../../userspace/examples/propose.c ../../include/uapi/linux/paxos.h
	$(CC) -I../../include/uapi $(WARNINGS) $(CFLAGS) -o $@ $< \
		$(shell pkg-config --cflags --libs libnl-genl-3.0)

clean:
	rm -rf $(clients) misled wire liar starts $(redis) inject.so example bin names.h

.PHONY: all clean
