# SPDX-License-Identifier: GPL-2.0
# The flags of the sanitized builds in tests/kunit and tests/sim.  They are the same in both, so
# that ccache compiles the core only once.  -g1 is enough for stack traces.
CFLAGS_SANITIZED ?= -O1 -g1
sanitize = $(CFLAGS_SANITIZED) -std=gnu11 -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare \
	-Wno-missing-field-initializers -Werror -fno-omit-frame-pointer \
	-fsanitize=address,undefined -fno-sanitize-recover=all

# Optimizing the test cases would take longer than running them.
%_test.o: CFLAGS_SANITIZED := -O0 -g1
