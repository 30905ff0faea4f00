// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "board.h"

/* observer.py chooses the PCI address. */
#define BOARD_FILE "/sys/bus/pci/devices/0000:00:10.0/resource2"

struct board *board_map(void)
{
	int fd = open(BOARD_FILE, O_RDWR);
	void *board = mmap(NULL, BOARD_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	if (board == MAP_FAILED)
		err(1, "cannot map %s", BOARD_FILE);
	close(fd);
	return board;
}
