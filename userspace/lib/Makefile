# SPDX-License-Identifier: LGPL-2.1-only
#
# make [all]	build libpaxos.so.0 and libpaxos-testing.so.0, and libpaxos.a for paxosctl, the
#		Redis module and the tests
# make install	DESTDIR= prefix=/usr/local: install the shared libraries, headers and .pc files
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
libraries := libpaxos libpaxos-testing
objects := $(patsubst %.c,build/%.o,$(filter-out testing/%,$(wildcard *.c */*.c)))

# The test backend replaces the link and the clock, and wraps the files in $(seams).
seams := machine/api machine/report log/session
testing := $(patsubst %.c,build/%.o,$(wildcard testing/*.c testing/*/*.c)) \
	$(seams:%=build/seams/%.o) build/trimming.o \
	$(filter-out $(seams:%=build/%.o),$(filter build/machine/%,$(objects)))

.PHONY: all install clean FORCE

all: $(libraries:=.so) libpaxos.a

libpaxos.so.0: $(objects)
libpaxos-testing.so.0: $(testing) libpaxos.a testing/libpaxos-testing.map
libpaxos-testing.so.0: LDLIBS += -pthread
$(libraries:=.so.0): build/objects libpaxos.map
	$(CC) $(CFLAGS) $(LDFLAGS) $(patsubst %,-Xlinker --version-script=%,$(filter %.map,$^)) \
		-Wl,-soname,$@,--gc-sections -o $@ $(filter %.o %.a,$^) $(LDLIBS)

%.so: %.so.0
	ln -sf $< $@

libpaxos.a: $(objects) build/objects
	rm -f $@
	$(AR) qcs $@ $(objects)

# Relink when a source file is removed.
build/objects: FORCE
	@mkdir -p $(@D)
	@echo $(objects) $(testing) | cmp -s - $@ || echo $(objects) $(testing) >$@

# The public functions are in machine/ and testing/, whose other symbols libpaxos.map hides.
compile = $(CC) $(CPPFLAGS) $(CFLAGS) $(if $(filter machine/% testing/%,$<),,-fvisibility=hidden) \
	-ffunction-sections -fdata-sections -MMD -MP -c -o $@ $<

build/%.o: %.c
	@mkdir -p $(@D)
	$(compile)

build/trimming.o: ../../kmod/core/trimming/rules.c
	@mkdir -p $(@D)
	$(compile)

build/seams/%.o: %.c
	@mkdir -p $(@D)
	$(compile) -include testing/seams.h

# The model fills the library's structures only in part, and ignores some arguments of log/link.h.
build/testing/model/%.o: override CFLAGS += -Wno-unused-parameter -Wno-missing-field-initializers

install: $(libraries:%=install-%)

install-%: %.so.0
	install -D -m 0644 $< $(DESTDIR)$(libdir)/$*.so.$(version)
	ln -sf $*.so.$(version) $(DESTDIR)$(libdir)/$<
	ln -sf $< $(DESTDIR)$(libdir)/$*.so
	install -D -m 0644 ../../include/$*.h $(DESTDIR)$(includedir)/$*.h
	install -d -m 0755 $(DESTDIR)$(libdir)/pkgconfig
	sed 's,@prefix@,$(prefix),; s,@libdir@,$(libdir),; s,@includedir@,$(includedir),' \
		$*.pc.in | sed 's,@version@,$(version),' >$(DESTDIR)$(libdir)/pkgconfig/$*.pc
	chmod 0644 $(DESTDIR)$(libdir)/pkgconfig/$*.pc

clean:
	rm -rf build $(libraries:=.so) $(libraries:=.so.0) libpaxos.a

-include $(wildcard build/*.d build/*/*.d build/*/*/*.d)
