# SPDX-License-Identifier: GPL-2.0
#
# make [all]	build paxos.so, the module for redis-server; requires libnl-genl-3 and libxxhash
# make standin.so	build the module with a file in place of the kernel's log, for tests
# make install	DESTDIR= prefix=/usr/local: install the module, its manual page, the sample
#		configuration and a drop-in for Debian's service
# make clean

prefix ?= /usr/local
moduledir ?= $(prefix)/lib/redis/modules
mandir ?= $(prefix)/share/man
docdir ?= $(prefix)/share/doc/paxos-redis
unitdir ?= $(prefix)/lib/systemd/system

include ../lib/flags.mk

# Redis fixes the parameters of its callbacks.
override CFLAGS += -fPIC -fvisibility=hidden -Wno-unused-parameter
override CPPFLAGS += -D_GNU_SOURCE -I../../include/uapi -I../../include \
	$(shell $(PKG_CONFIG) --cflags libnl-genl-3.0)
# From the environment they come with what ../Makefile added for a program.
override LDFLAGS := $(filter-out -pie,$(LDFLAGS)) -shared -Wl,-z,relro,-z,now,-z,defs -pthread \
	-Wl,--exclude-libs,ALL,--gc-sections
LDLIBS := $(shell $(PKG_CONFIG) --libs libnl-genl-3.0 libxxhash)

library := ../lib/libpaxos.a
objects := $(patsubst %.c,build/%.o,$(wildcard *.c */*.c))

.PHONY: all install clean FORCE

all: paxos.so

paxos.so: $(objects) $(library)
	$(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(LDLIBS)

# standin.o defines the functions of lib/log/link.h, so the linker leaves out the library's.
standin.so: $(objects) build/standin.o $(library) | build/boot.so build/wrongclock.so
	$(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(shell $(PKG_CONFIG) --libs libxxhash)

# The baseline for tests/redis/system/speed --checks: a function without effects replaces check_note().
build/unchecked.so: $(objects) $(library)
	$(CC) $(CFLAGS) $(LDFLAGS) -Wl,--wrap=check_note,--defsym=__wrap_check_note=rules_finalized \
		-o $@ $^ $(LDLIBS)

$(library): FORCE
	$(MAKE) -C $(@D) $(@F)

build/standin.o: ../../tests/redis/lib/standin.c | build
	$(CC) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

# The tests preload these into their servers.
build/boot.so build/wrongclock.so: build/%.so: ../../tests/redis/lib/%.c | build
	$(CC) -O2 -shared -fPIC -o $@ $<

build/%.o: %.c | build
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

build:
	mkdir -p $@

install: paxos.so
	install -D -m 0755 paxos.so $(DESTDIR)$(moduledir)/paxos.so
	install -D -m 0755 migrate/paxos-redis $(DESTDIR)$(prefix)/bin/paxos-redis
	install -D -m 0644 -t $(DESTDIR)$(prefix)/share/paxos-redis/paxos_redis migrate/paxos_redis/*.py
	install -D -m 0644 paxos-redis.1 $(DESTDIR)$(mandir)/man1/paxos-redis.1
	install -D -m 0644 paxos-redis.7 $(DESTDIR)$(mandir)/man7/paxos-redis.7
	install -D -m 0644 paxos.conf $(DESTDIR)$(docdir)/examples/paxos.conf
	install -D -m 0644 haproxy.cfg $(DESTDIR)$(docdir)/examples/haproxy.cfg
	for unit in redis-server redis-server@ valkey-server valkey-server@; do \
		install -D -m 0644 redis-server.conf \
			$(DESTDIR)$(unitdir)/$$unit.service.d/paxos.conf || exit; \
	done

clean:
	rm -rf build paxos.so standin.so

-include $(wildcard build/*.d build/*/*.d)
