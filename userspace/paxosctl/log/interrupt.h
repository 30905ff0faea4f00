/* SPDX-License-Identifier: GPL-2.0 */
/* Delaying a fatal signal until the command has said how far it got. */
#ifndef PAXOSCTL_INTERRUPT_H
#define PAXOSCTL_INTERRUPT_H

void interrupt_catch(void);
/* The signal that has arrived since interrupt_catch(), or 0. */
int interrupt_signal(void);
/* Stops catching.  Does not return if a signal has arrived. */
void interrupt_finish(void);

#endif
