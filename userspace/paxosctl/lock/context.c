// SPDX-License-Identifier: GPL-2.0
/*
 * Implements --user and --private-mounts.  Both apply only to the command, just before its exec, so
 * the lock and the keeper have the caller's permissions and mounts.
 */
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <linux/capability.h>

#include "../cli/args.h"
#include "../cli/output.h"
#include "context.h"

#define ID_MAX (UINT32_MAX - 1)		/* -1 means "unchanged" to the kernel */

static bool has_capability(int number)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = { 0 };

	return !syscall(SYS_capget, &header, sets) &&
	       sets[CAP_TO_INDEX(number)].effective & CAP_TO_MASK(number);
}

/* Changing the user keeps the capabilities of a caller that is not root. */
static int drop_capabilities(void)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = { 0 };

	return syscall(SYS_capset, &header, none);
}

static int find_group(const char *name, gid_t *gid)
{
	const struct group *entry = getgrnam(name);
	uint64_t number;

	if (!entry && !parse_u64(name, 0, ID_MAX, &number))
		return fail(EXIT_REFUSED, "--user: there is no Unix group '%s'", name);
	*gid = entry ? entry->gr_gid : number;
	return EXIT_DONE;
}

/* A numeric user needs no account if a group is given. */
static int find_user(struct lock_context *context, bool has_group)
{
	const struct passwd *entry = getpwnam(context->name);
	uint64_t number = 0;

	if (!entry && !parse_u64(context->name, 0, ID_MAX, &number))
		return fail(EXIT_REFUSED, "--user: there is no user '%s'", context->name);
	entry = entry ?: getpwuid(number);
	if (!entry && !has_group)
		return fail(EXIT_REFUSED, "--user: %s has no account, so give a group: %s:GROUP",
			    context->name, context->name);
	context->uid = entry ? entry->pw_uid : number;
	context->home = must(strdup(entry ? entry->pw_dir : "/"));
	if (entry) {
		context->gid = entry->pw_gid;
		free(context->name);
		context->name = must(strdup(entry->pw_name));
	}
	return EXIT_DONE;
}

static int find_identity(struct lock_context *context)
{
	const char *colon = strchrnul(context->user, ':');
	int code;

	context->name = must(strndup(context->user, colon - context->user));
	code = find_user(context, *colon);
	if (!code && *colon)
		code = find_group(colon + 1, &context->gid);
	if (code)
		return code;
	context->group_count = sysconf(_SC_NGROUPS_MAX);
	context->groups = must(calloc(context->group_count, sizeof(gid_t)));
	if (getgrouplist(context->name, context->gid, context->groups, &context->group_count) < 0)
		return fail(EXIT_REFUSED, "--user: cannot list the groups of %s", context->name);
	return EXIT_DONE;
}

int lock_context_prepare(struct lock_context *context)
{
	if (context->private_mounts && !has_capability(CAP_SYS_ADMIN))
		return fail(EXIT_REFUSED, "--private-mounts needs CAP_SYS_ADMIN; run as root");
	if (!context->user)
		return EXIT_DONE;
	if (!has_capability(CAP_SETUID) || !has_capability(CAP_SETGID))
		return fail(EXIT_REFUSED, "--user needs CAP_SETUID and CAP_SETGID; run as root");
	return find_identity(context);
}

int lock_context_enter(const struct lock_context *context)
{
	/* The host's mounts and unmounts still propagate to a slave, but not the reverse. */
	if (context->private_mounts &&
	    (unshare(CLONE_NEWNS) || mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL)))
		return fail(EXIT_REFUSED, "cannot create a mount namespace: %s", strerror(errno));
	if (!context->user)
		return EXIT_DONE;
	if (setenv("HOME", context->home, true) || setenv("USER", context->name, true) ||
	    setenv("LOGNAME", context->name, true) ||
	    setgroups(context->group_count, context->groups) ||
	    setresgid(context->gid, context->gid, context->gid) ||
	    setresuid(context->uid, context->uid, context->uid) ||
	    (context->uid && drop_capabilities()))
		return fail(EXIT_REFUSED, "cannot become user %s: %s", context->user,
			    strerror(errno));
	return EXIT_DONE;
}

void lock_context_free(struct lock_context *context)
{
	free(context->name);
	free(context->home);
	free(context->groups);
}
