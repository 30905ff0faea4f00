/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_EXAMPLE_H
#define PAXOSCTL_EXAMPLE_H

/*
 * Suggests the programming guide in the directory @documents and, if it can run here, the counter
 * example.  @sudo is printed before the command.
 */
void example_suggest(const char *documents, const char *sudo);

#endif
