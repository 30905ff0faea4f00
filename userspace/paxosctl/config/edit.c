// SPDX-License-Identifier: GPL-2.0
/* Edits a configuration file by the line numbers that its parser reports. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "../cli/output.h"
#include "../cli/text.h"
#include "edit.h"
#include "../cli/file.h"

#define LOCK_WAIT_MS 10000
#define LOCK_POLL_MS 20

struct editor {
	const struct edit *edit;
	struct conf conf;
	FILE *out;
	char newline;
	bool skipping;		/* in a section that is removed */
};

static void put_setting(const struct editor *editor, int setting)
{
	const char *value = editor->edit->value[setting], *quote = conf_quote_for(value);

	if (*value)
		fprintf(editor->out, "%s = %s%s%s%c", setting_key(setting), quote, value, quote,
			editor->newline);
}

/* Returns true if @text must not be copied. */
static bool edit_peers(struct editor *editor, const char *text, unsigned int line)
{
	const struct edit *edit = editor->edit;
	const struct conf_peer *own = conf_find_peer(&editor->conf, edit->own);
	unsigned long node;

	text += strspn(text, " \t\r\v\f\xef\xbb\xbf");
	if (*text != '[')
		return editor->skipping || (own && line == own->leader_line);
	/* Only the header of a [peer] section has a digit. */
	node = strtoul(text + strcspn(text, "0123456789]"), NULL, 10);
	editor->skipping = node && node != edit->own;
	if (node && !editor->skipping)
		fprintf(editor->out, "[peer %u]%c", edit->alone, editor->newline);
	return node;
}

static void edit_line(struct editor *editor, const char *text, int length, unsigned int line)
{
	const unsigned int *where = editor->conf.line;
	const struct edit *edit = editor->edit;
	bool replaced = edit->alone && edit_peers(editor, text, line);

	for (int i = 0; setting_key(i); i++) {
		if (edit->value[i] && where[i] == line) {
			put_setting(editor, i);
			replaced = true;
		}
	}
	if (!replaced)
		fprintf(editor->out, "%.*s%c", length, text, editor->newline);
	/* Every file has a device, and that is in [group]. */
	for (int i = 0; line == where[SETTING(device)] && setting_key(i); i++)
		if (edit->value[i] && !where[i])
			put_setting(editor, i);
}

static int edit_text(struct editor *editor, const char *text)
{
	unsigned int line = 0;
	size_t size;
	char *result;
	int code;

	editor->newline = strchr(text, '\n') ? '\n' : '\r';
	editor->out = must(open_memstream(&result, &size));
	while (*text) {
		char *copy = must(strndup(text, strchrnul(text, editor->newline) - text));

		edit_line(editor, copy, strlen(copy), ++line);
		text += strlen(copy);
		text += !!*text;
		free(copy);
	}
	for (text = editor->edit->append; text && *text; text++)
		fputc(*text == '\n' ? editor->newline : *text, editor->out);
	if (fclose(editor->out))
		must(NULL);
	code = file_replace(editor->conf.path, result, size);
	free(result);
	return code;
}

int edit_apply(const char *path, const struct edit *edit)
{
	struct editor editor = { .edit = edit };
	int code = conf_read(path, &editor.conf);
	char *text = NULL;
	size_t size = 0;
	FILE *file;

	if (code)
		return code;
	file = fopen(editor.conf.path, "re");
	if (!file || getdelim(&text, &size, '\0', file) < 0 || ferror(file))
		code = fail(EXIT_REFUSED, "cannot read %s: %s", path, strerror(errno));
	else
		code = edit_text(&editor, text);
	if (file)
		fclose(file);
	free(text);
	return code;
}

int edit_check_path(const char *value)
{
	if (*value == '/' && strlen(value) <= PAXOS_DEVICE_PATH_MAX && !text_has_control(value) &&
	    conf_quote_for(value))
		return EXIT_DONE;
	return fail(EXIT_USAGE,
		    "a configuration file cannot name '%s': use a plain absolute path of at most %u bytes",
		    value, PAXOS_DEVICE_PATH_MAX);
}

/* The file itself cannot hold the lock, because an edit replaces it. */
int edit_lock(const char *path, int *fd)
{
	char *copy = must(strdup(path));
	int error = 0;

	*fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	free(copy);
	for (int ms = 0; !error && (*fd < 0 || flock(*fd, LOCK_EX | LOCK_NB)); ms += LOCK_POLL_MS)
		if (errno != EWOULDBLOCK || ms >= LOCK_WAIT_MS)
			error = errno;
		else
			usleep(LOCK_POLL_MS * 1000);
	if (!error)
		return EXIT_DONE;
	if (*fd >= 0)
		close(*fd);
	return fail(EXIT_REFUSED, "cannot lock the directory of %s: %s", path,
		    error == EWOULDBLOCK ? "another paxosctl is changing a group; try again later" :
					   strerror(error));
}
