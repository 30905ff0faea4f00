// SPDX-License-Identifier: GPL-2.0
/* Preloaded, this makes each fork() take four seconds, as it can in a very large server. */
#include <pthread.h>
#include <unistd.h>

static void delay(void)
{
	sleep(4);
}

__attribute__((constructor)) static void install(void)
{
	pthread_atfork(delay, NULL, NULL);
}
