# SPDX-License-Identifier: LGPL-2.1-only
#
# make [all]	build libpaxos.so.0, and libpaxos.a for paxosctl, the Redis module and the tests
# make install	DESTDIR= prefix=/usr/local: install the shared library, its header and libpaxos.pc
# make clean
#
# The archive is not installed, because it exposes the internal symbols.

prefix ?= /usr/local
libdir ?= $(prefix)/lib
includedir ?= $(prefix)/include

include flags.mk
PACKAGES := libnl-genl-3.0 libxxhash

override CFLAGS += -fPIC
override CPPFLAGS += -D_GNU_SOURCE -I../../include/uapi -I../../include \
	$(shell $(PKG_CONFIG) --cflags $(PACKAGES))
# LDFLAGS from the environment include the -pie of ../Makefile.
override LDFLAGS := $(filter-out -pie,$(LDFLAGS)) -shared -Wl,-z,relro,-z,now,-z,defs,--as-needed
LDLIBS := $(shell $(PKG_CONFIG) --libs $(PACKAGES))

version := $(shell sed -n 's/^\#define PAXOS_VERSION "\(.*\)"/\1/p' ../../include/paxos/version.h)
soname := libpaxos.so.0
objects := $(patsubst %.c,build/%.o,$(wildcard *.c */*.c))

.PHONY: all install clean FORCE

all: $(soname) libpaxos.so libpaxos.a

$(soname): $(objects) build/objects libpaxos.map
	$(CC) $(CFLAGS) $(LDFLAGS) -Wl,-soname,$@,--version-script,libpaxos.map,--gc-sections \
		-o $@ $(objects) $(LDLIBS)

libpaxos.so: $(soname)
	ln -sf $< $@

libpaxos.a: $(objects) build/objects
	rm -f $@
	$(AR) qcs $@ $(objects)

# Relink when a source file is removed.
build/objects: FORCE
	@mkdir -p $(@D)
	@echo $(objects) | cmp -s - $@ || echo $(objects) >$@

# The public functions are in machine/, whose other symbols libpaxos.map hides.
build/%.o: %.c
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(if $(filter machine/%,$<),,-fvisibility=hidden) \
		-ffunction-sections -fdata-sections -MMD -MP -c -o $@ $<

install: $(soname)
	install -D -m 0644 $(soname) $(DESTDIR)$(libdir)/libpaxos.so.$(version)
	ln -sf libpaxos.so.$(version) $(DESTDIR)$(libdir)/$(soname)
	ln -sf $(soname) $(DESTDIR)$(libdir)/libpaxos.so
	install -D -m 0644 ../../include/libpaxos.h $(DESTDIR)$(includedir)/libpaxos.h
	install -d -m 0755 $(DESTDIR)$(libdir)/pkgconfig
	sed 's,@prefix@,$(prefix),; s,@libdir@,$(libdir),; s,@includedir@,$(includedir),' \
		libpaxos.pc.in | sed 's,@version@,$(version),' >$(DESTDIR)$(libdir)/pkgconfig/libpaxos.pc
	chmod 0644 $(DESTDIR)$(libdir)/pkgconfig/libpaxos.pc

clean:
	rm -rf build $(soname) libpaxos.so libpaxos.a

-include $(wildcard build/*.d build/*/*.d)
