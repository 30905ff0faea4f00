# SPDX-License-Identifier: LGPL-2.1-only
#
# The compiler and the flags that libpaxos, paxosctl and the Redis module share.
#
# WERROR=1 turns warnings into errors.  .ci/run sets it.  It is off by default, because a new
# compiler or C library brings new warnings, and these must not break a user's build.

# Expands to the compiler $1 if that is recent enough.
if_recent = $(if $(shell printf '\043if __GNUC__ >= 16 || __clang_major__ >= 22\nyes\n\043endif\n' | \
	$1 -E -P - 2>/dev/null),$1)

# CC from the environment or the command line takes precedence.  The last two are Debian's packages.
ifeq ($(origin CC),default)
CC := $(or $(call if_recent,gcc),$(call if_recent,gcc-16),$(call if_recent,clang-22),gcc)
endif
PKG_CONFIG ?= pkg-config

CFLAGS ?= -O2 -g
WARNINGS := -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes

# Keep a level of _FORTIFY_SOURCE that the compiler or the distribution's flags have chosen.
predefined := $(shell $(CC) $(CPPFLAGS) $(CFLAGS) -dM -E -x c /dev/null)
fortify := $(if $(filter _FORTIFY_SOURCE,$(predefined)),,-D_FORTIFY_SOURCE=2)

# Only a recipe that compiles expands this, so that make clean works with any compiler.
recent := $(call if_recent,$(CC))
standard = $(if $(recent),-std=gnu23,$(error the tools need GCC 16 or clang 22, but $(CC) is version \
	$(shell $(CC) -dumpversion); install clang-22, put a newer gcc first in PATH, or set CC))

# Without this, GCC's initializers leave padding and the rest of a union undefined.
zeroes := $(if $(filter __clang__,$(predefined)),,-fzero-init-padding-bits=all)

override CFLAGS += $(standard) $(zeroes) $(WARNINGS) $(if $(filter 1,$(WERROR)),-Werror) \
	-fstack-protector-strong $(if $(filter __OPTIMIZE__,$(predefined)),$(fortify))

# Packages find their debug symbols by the build id, which not every GCC adds by default.
override LDFLAGS += -Wl,--build-id
