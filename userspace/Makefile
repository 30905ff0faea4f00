# SPDX-License-Identifier: GPL-2.0
#
# make [all]	build libpaxos, paxosctl/paxosctl and redis/paxos.so; Redis itself is not needed
# make check	run the tests and print TAP; check-units and check-files are its two parts
# make install	DESTDIR= prefix=/usr/local: install everything except the Redis module
# make uninstall	with the same variables: remove it
# make clean

prefix ?= /usr/local
bindir ?= $(prefix)/bin
sbindir ?= $(prefix)/sbin
libdir ?= $(prefix)/lib
libexecdir ?= $(prefix)/libexec
includedir ?= $(prefix)/include
datadir ?= $(prefix)/share
mandir ?= $(datadir)/man
docdir ?= $(datadir)/doc/paxos
sysconfdir ?= /etc
unitdir ?= $(prefix)/lib/systemd/system
udevrulesdir ?= $(prefix)/lib/udev/rules.d
zshdir ?= $(datadir)/zsh/site-functions
# Debian's Python searches python3/ under /usr, but python3.X/ under /usr/local.
python_minor = $(shell python3 -c 'import sys; print(f".{sys.version_info.minor}")' 2>/dev/null)
pythondir ?= $(prefix)/lib/python3$(if $(filter /usr,$(prefix)),,$(python_minor))/dist-packages
LDCONFIG ?= /sbin/ldconfig
SYSTEMCTL ?= $(if $(wildcard /run/systemd/system),systemctl,:)

here := $(dir $(lastword $(MAKEFILE_LIST)))
include $(here)lib/flags.mk
PACKAGES := libnl-genl-3.0 blkid uuid jansson ncursesw libsodium libxxhash

CORE_WARNINGS := -Wno-unused-parameter -Wno-missing-field-initializers -Wno-sign-compare
override CFLAGS += -fPIE
override CPPFLAGS += -D_GNU_SOURCE -I$(here)paxosctl \
	-I$(here)../include/uapi -I$(here)../include $(shell $(PKG_CONFIG) --cflags $(PACKAGES))
override LDFLAGS += -pie -Wl,-z,relro,-z,now -Wl,--as-needed
LDLIBS := $(shell $(PKG_CONFIG) --libs $(PACKAGES)) -lm

tool := paxosctl/paxosctl
sources := $(wildcard paxosctl/*.c paxosctl/*/*.c)
library := lib/libpaxos.a
CORE := ../kmod/core
include $(here)port/core.mk
core := $(call core_objects,build/core) build/port.o
objects := $(sources:.c=.o) $(core) $(library)
tests := $(patsubst %.c,%,$(wildcard tests/test_*.c))

.SECONDARY:
.PHONY: all lib redis check check-units check-files install install-library uninstall clean FORCE

all: $(tool) lib redis

$(library): FORCE
	$(MAKE) -C lib $(@F)

# These follow the archive, so that two makes never compile its objects at once.
lib: $(library)
	$(MAKE) -C lib

redis: lib
	$(MAKE) -C redis

$(tool): $(objects)
	$(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(LDLIBS)

%.o: %.c
	$(CC) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

# Debian's ccache does not notice when a file that #embed includes has changed.
paxosctl/completion.o: export CCACHE_DISABLE := 1

# The core has its own ideas of warnings: see tests/kunit.
build/core/%.o: $(CORE)/%.c
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(CORE_WARNINGS) -MMD -MP -c -o $@ $<

build/port.o: port/port.c | build
	$(CC) $(CPPFLAGS) $(CFLAGS) $(CORE_WARNINGS) -MMD -MP -c -o $@ $<

build:
	mkdir -p $@

# Unit tests link against archives.  A function that a test defines replaces the real one.
link_test = $(CC) $(CFLAGS) $(LDFLAGS) -Wl,--allow-multiple-definition -o $@ \
	$(filter-out %.a,$^) -Wl,--start-group $(filter %.a,$^) -Wl,--end-group $(LDLIBS)

tests/test_%: tests/test_%.o build/tool.a $(library)
	$(link_test)

# A test gets a shared fake by including its header.
including = $(basename $(shell grep -ls '^.include "$1.h"' tests/test_*.c))
$(call including,fake_clock): tests/fake_clock.o
$(call including,fake_node): tests/fake_node.o

# Code that parses untrusted input is tested with sanitizers.
-include ../tests/kunit/user/sanitize.mk
SANITIZE := -O1 -g1 -U_FORTIFY_SOURCE $(sanitizers)
# A listed source that is missing fails the build, so that a move cannot drop its sanitizers.
listed = $(foreach name,$1,$(or $(wildcard paxosctl/$(name).c),$(error no source paxosctl/$(name).c)))
parsers := $(call listed,cli/* disk/super config/conf config/conf_place group/config config/setting \
	inspect/* recover/salvage recover/survey recover/merge recover/rescue recover/rebuild \
	recover/conditions recover/histories recover/copy)

build/tool.a: $(filter-out $(library),$(objects))
build/sanitized.a: $(parsers:paxosctl/%.c=build/san_%.o) $(core:build/%=build/san_%) \
	build/san_address.o build/san_number.o
build/tool.a build/sanitized.a:
	rm -f $@
	$(AR) qcsT $@ $^

# The compiler's name, the flags and the relative path match tests/kunit, so ccache shares objects.
# The paths in the .d file would be wrong here, so the plain object stands in for the headers.
build/san_core/%.o: $(CORE)/%.c build/core/%.o
	@mkdir -p $(@D)
	cd build && $(patsubst gcc,cc,$(CC)) $(sanitize) -MMD -MP -c -o $(@:build/%=%) ../$<
	@rm $(@:.o=.d)

build/san_port.o: port/port.c | build
	$(CC) $(CPPFLAGS) $(CFLAGS) $(CORE_WARNINGS) $(SANITIZE) -MMD -MP -c -o $@ $<

build/san_%.o: paxosctl/%.c | build
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(SANITIZE) -MMD -MP -c -o $@ $<

build/san_%.o: lib/%.c | build
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(SANITIZE) -MMD -MP -c -o $@ $<

build/san_%.o: tests/%.c | build
	$(CC) $(CPPFLAGS) $(CFLAGS) $(SANITIZE) -MMD -MP -c -o $@ $<

tests/test_inspect tests/test_config: tests/%: build/san_%.o build/sanitized.a build/tool.a $(library)
	$(link_test) $(SANITIZE)

salvage_test := build/san_test_salvage.o build/san_cluster.o build/sanitized.a build/tool.a \
	$(library)

tests/test_copy: build/san_test_copy.o build/san_cluster.o build/sanitized.a build/tool.a $(library)
	$(link_test) $(SANITIZE)

tests/test_salvage: $(salvage_test)
	$(link_test) $(SANITIZE)

fakes := tests/fake_clock.o tests/fake_node.o

# For tests/*.mutants: the functions of the mutated file replace the originals.
build/salvage-mutant: build/salvage-mutant.c $(salvage_test)
	$(link_test) $(SANITIZE) $(CPPFLAGS) -Ipaxosctl/recover -w

build/application-mutant: build/application-mutant.c tests/test_application.o $(fakes) \
	build/tool.a $(library)
	$(link_test) $(CPPFLAGS) -Ipaxosctl/application -Ipaxosctl/health -w

log_mutant_flags := -Ipaxosctl/log -Ipaxosctl/cli -Ipaxosctl/health -w

build/log-mutant-pipeline: build/log-mutant.c tests/test_pipeline.o build/tool.a $(library)
	$(link_test) $(CPPFLAGS) $(log_mutant_flags)

build/log-mutant-%: build/log-mutant.c tests/test_%.o $(fakes) build/tool.a $(library)
	$(link_test) $(CPPFLAGS) $(log_mutant_flags)

check check-units: selected += $(tests)
check check-files: selected += tests/contract tests/metrics tests/grafana $(wildcard tests/*.sh)
check check-units check-files: $(tool) lib $(tests)
	@tests/run $(selected)

# Where each shell looks by itself.
completions = bash:$(datadir)/bash-completion/completions/paxosctl zsh:$(zshdir)/_paxosctl \
	fish:$(datadir)/fish/vendor_completions.d/paxosctl.fish

examples := Makefile $(notdir $(wildcard examples/*.c examples/*.py examples/*.md)) \
	module/Makefile module/Kbuild module/paxos_blocklist.c module/paxos_follow.c \
	module/paxos_tail.c
update_cache = $(if $(DESTDIR),,[ "$$(id -u)" != 0 ] || $(LDCONFIG))
systemctl = $(if $(DESTDIR),,[ "$$(id -u)" != 0 ] || $(SYSTEMCTL) $1 || :)
units := paxos@.service paxos-shutdown.service paxos-metrics.service paxos-metrics.timer
set_paths = sed 's,@sbindir@,$(sbindir),; s,@libexecdir@,$(libexecdir),'
# $(call generate,MODE,FILE) COMMAND installs the command's output.  It needs no file in the tree,
# so several installations can run at once.
generate = install -D -m $1 /dev/null $(DESTDIR)$2 && >$(DESTDIR)$2

install-library: lib
	$(MAKE) -C lib install DESTDIR=$(DESTDIR) prefix=$(prefix) libdir=$(libdir) \
		includedir=$(includedir)
	$(update_cache)
	install -D -m 0644 -t $(DESTDIR)$(pythondir)/paxos python/paxos/*.py python/paxos/py.typed
	install -D -m 0644 ../include/netlink/paxos.yaml $(DESTDIR)$(datadir)/paxos/paxos.yaml
	for file in $(examples); do \
		case $$file in deterministic_sql.py) mode=0644 ;; *.py) mode=0755 ;; *) mode=0644 ;; esac; \
		install -D -m $$mode examples/$$file $(DESTDIR)$(docdir)/examples/$$file || exit; \
	done

# Members of a group's gid have no sbin in their PATH. Where both are one folder, there it is.
install: $(tool) install-library
	install -D -m 0755 $(tool) $(DESTDIR)$(sbindir)/paxosctl
	install -d -m 0755 $(DESTDIR)$(bindir)
	[ $(DESTDIR)$(bindir) -ef $(DESTDIR)$(sbindir) ] || \
		ln -sfr $(DESTDIR)$(sbindir)/paxosctl $(DESTDIR)$(bindir)/paxosctl
	install -D -m 0644 -t $(DESTDIR)$(includedir)/linux ../include/uapi/linux/paxos.h \
		../include/uapi/linux/paxos_lock.h
	for page in man/*; do \
		install -D -m 0644 $$page $(DESTDIR)$(mandir)/man$${page##*.}/$${page#man/} || exit; \
	done
	for page in man/*.3; do \
		for name in $$(sed -n '/^\.Sh NAME/,/^\.Nd/s/^\.Nm \([a-z_]*\).*/\1.3/p' $$page); do \
			[ -e man/$$name ] || \
				ln -sf $${page#man/} $(DESTDIR)$(mandir)/man3/$$name || exit; \
		done; \
	done
	for at in $(completions); do \
		$(call generate,0644,$${at#*:}) $(tool) completion $${at%%:*} || exit; \
	done
	install -d -m 0755 $(DESTDIR)$(unitdir) $(DESTDIR)$(sysconfdir)/paxos
	for file in $(units); do \
		$(call generate,0644,$(unitdir)/$$file) $(set_paths) contrib/systemd/$$file.in || exit; \
	done
	$(call generate,0755,$(libexecdir)/paxos/stop-groups) $(set_paths) contrib/systemd/stop-groups.in
	install -d -m 0755 $(DESTDIR)$(unitdir)/sysinit.target.wants
	ln -sf ../paxos-shutdown.service $(DESTDIR)$(unitdir)/sysinit.target.wants/
	$(call systemctl,daemon-reload)
	$(call systemctl,start paxos-shutdown.service)
	install -D -m 0644 -t $(DESTDIR)$(sysconfdir)/needrestart/conf.d contrib/needrestart/paxos.conf
	$(call generate,0644,$(udevrulesdir)/61-paxos.rules) $(set_paths) contrib/udev/61-paxos.rules.in
	install -D -m 0644 -t $(DESTDIR)$(docdir)/prometheus contrib/prometheus/alerts.yml
	install -D -m 0644 -t $(DESTDIR)$(docdir)/ansible contrib/ansible/group.yml
	install -D -m 0644 -t $(DESTDIR)$(docdir)/systemd contrib/systemd/lock.conf
	install -D -m 0755 -t $(DESTDIR)$(docdir)/scripts examples/scripts/*
	install -d -m 0755 $(DESTDIR)$(docdir)/bpftrace $(DESTDIR)$(docdir)/grafana
	for guide in $(wildcard docs/*.md); do install -m 0644 $$guide $(DESTDIR)$(docdir) || exit; done
	install -m 0755 contrib/bpftrace/*.bt $(DESTDIR)$(docdir)/bpftrace
	install -m 0644 contrib/grafana/paxos.json $(DESTDIR)$(docdir)/grafana

# What install puts somewhere, and folders of its own that are empty then.
uninstall:
	$(call systemctl,--quiet disable --now paxos-metrics.timer paxos-shutdown.service)
	rm -rf build/installed
	$(MAKE) -s install DESTDIR=$(abspath build/installed)
	cd build/installed && find . ! -type d -exec sh -c 'cd "$$0/" && rm -f "$$@"' \
		"$(abspath $(DESTDIR))" {} +
	rm -rf build/installed $(DESTDIR)$(pythondir)/paxos/__pycache__
	$(update_cache)
	for folder in $(addprefix $(docdir)/,ansible bpftrace grafana prometheus scripts systemd examples/module examples) \
		$(docdir) $(libexecdir)/paxos $(pythondir)/paxos $(datadir)/paxos $(sysconfdir)/paxos; do \
		[ ! -d $(DESTDIR)$$folder ] || \
			rmdir --ignore-fail-on-non-empty $(DESTDIR)$$folder || exit; \
	done

clean:
	$(MAKE) -C lib clean
	$(MAKE) -C redis clean
	rm -rf build
	rm -f $(tool) paxosctl/*.[od] paxosctl/*/*.[od] tests/*.o tests/*.d $(tests)

-include $(wildcard build/*.d build/*/*.d build/*/*/*.d paxosctl/*.d paxosctl/*/*.d tests/*.d)
