/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_WORDS_H
#define PAXOSCTL_WORDS_H

#define WORDS_MAX 256	/* in one command of a batch */

/* The state at the end of a continued line.  It is zero at the start of a command. */
struct words_state {
	char quote;	/* the open quote, or NUL */
	bool in_word;
};

/* Returns the backslash that continues @line on the next line, or NULL. */
char *words_find_continuation(char *line, struct words_state *state);

/*
 * Splits @line in place into at most @most words.  How many; -EINVAL: a quote is not closed;
 * -E2BIG: there are more; -ENOTSUP: a shell would do something else at a ; or | or the like.
 */
int words_split(char *line, char **word, int most);

#endif
