# SPDX-License-Identifier: GPL-2.0
# The files of the protocol core, for the Makefiles that build it outside the kernel.
# Set CORE to its directory before including this.

core_sources := $(wildcard $(CORE)/*.c $(CORE)/*/*.c)
core_headers := $(wildcard $(CORE)/*.h $(CORE)/*/*.h)

# $(call core_objects,DIRECTORY): the objects that a rule for DIRECTORY/%.o builds from them.
core_objects = $(core_sources:$(CORE)/%.c=$1/%.o)
