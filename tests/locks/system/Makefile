# SPDX-License-Identifier: GPL-2.0
# The programs are static because those start faster in an emulator.
CFLAGS ?= -O2 -g

all: build/holder build/client

build/%: %.c board.c board.h
	mkdir -p build
	$(CC) $(CFLAGS) -D_GNU_SOURCE -std=gnu23 -Wall -Wextra -Werror -static -o $@ $< board.c

clean:
	rm -rf build

.PHONY: all clean
