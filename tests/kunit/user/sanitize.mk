# SPDX-License-Identifier: GPL-2.0

# For every sanitized program.  With vm.mmap_rnd_bits=32, as on Ubuntu, the kernel may load a
# position-independent one into the heap of an older AddressSanitizer, which then crashes.
sanitizers := -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer \
	-no-pie -Wno-unused-command-line-argument

# The flags of the sanitized builds in tests/kunit and tests/sim.  They are the same in both, so
# that ccache compiles the core only once.  -g1 is enough for stack traces.
CFLAGS_SANITIZED ?= -O1 -g1
sanitize = $(CFLAGS_SANITIZED) -std=gnu23 -Wall -Wextra -Wno-unused-parameter -Wno-sign-compare \
	-Wno-missing-field-initializers $(if $(filter 1,$(WERROR)),-Werror) $(sanitizers)

# Optimizing the test cases would take longer than running them.
%_test.o: CFLAGS_SANITIZED := -O0 -g1
