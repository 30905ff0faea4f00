// SPDX-License-Identifier: GPL-2.0
/* The options of create and join, and what they find on this host.  Nothing here changes it. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <netinet/in.h>
#include <linux/in6.h>

#include "../cli/text.h"
#include "../config/marker.h"
#include "../config/resolve.h"
#include "../cli/step.h"
#include "host.h"

bool host_parse_kind(struct value *value)
{
	static const char *const names[] = {
		[KIND_RAW] = "raw", [KIND_LIBPAXOS] = "libpaxos", [KIND_REDIS] = "redis",
		[KIND_LOCKS] = "locks", [KIND_MACHINE] = "machine",
	};

	for (uint8_t kind = KIND_RAW; kind <= KIND_MACHINE; kind++)
		if (!strcmp(value->text, names[kind]))
			return (*(uint8_t *)value->field = kind);
	return value_expects(value, "raw, libpaxos, redis, locks or machine");
}

int host_parse(const char *text, struct conf_peer *peer)
{
	char *second = must(strdup(text)), *first = strsep(&second, ",");
	const char *wrong = !conf_parse_address(first, peer) ? first :
			    second && !conf_parse_second(second, peer) ? second : NULL;
	int code = wrong ? fail(EXIT_USAGE, "'%s' is not a host's name or address%s", wrong,
				conf_address_hint(wrong)) : EXIT_DONE;

	free(first);
	return code;
}

void host_set_port(struct conf_peer *peer, in_port_t port)
{
	if (peer->host[0])
		peer->port = port;
	else
		peer->address.v4.sin_port = htons(port);
}

static int parse_hosts(struct host *host, const struct args *args)
{
	struct conf *list = &host->list;
	int code = EXIT_DONE;

	strcpy(list->path, "the list of hosts");
	for (int i = 1; !code && i < args->count; i++) {
		list->peer[list->peers].node = i;
		host->has_port |= conf_has_port(args->word[i]);
		if (*args->word[i] == '/' && !host->device)
			return fail(EXIT_USAGE, "'%s' is a path, not a host: to keep the journal there, put --device before it",
				    args->word[i]);
		code = host_parse(args->word[i], &list->peer[list->peers++]);
	}
	if (!code && host->address)
		code = host_parse(host->address, &host->own);
	if (!code && host->own.host[0])
		code = args_fail(args, "--address must be numeric");
	if (!code)
		conf_identify(list);
	return code;
}

int host_run(const struct args *args, int least, int most, int (*run)(struct host *host))
{
	struct host *host = must(calloc(1, sizeof(*host)));
	int code = args_words(args, 1 + least, 1 + most) ?: args_store(args, host);

	step_reset();
	host->force = args->force;
	if (!code && host->server && host->tie_breaker)
		code = args_fail(args, "--server cannot be combined with --tie-breaker");
	if (!code)
		code = conf_locate(args->word[0], &host->conf) ?: parse_hosts(host, args);
	if (!code)
		code = run(host);
	explicit_bzero(host, sizeof(*host));
	free(host);
	return code;
}

int host_set(struct host *host, int setting, const char *text)
{
	char before[4 * PATH_MAX], after[4 * PATH_MAX];
	struct ipc_group_add *add = &host->conf.add;
	struct value value;

	if (!text)
		return EXIT_DONE;
	setting_text(setting, add, before, sizeof(before));
	if (!value_parse(&value, &group_settings[setting], text, add))
		return fail(EXIT_USAGE, "%s %s", setting_key(setting), value.problem);
	if (strcmp(before, setting_text(setting, add, after, sizeof(after))))
		host->differs = setting_key(setting);
	return EXIT_DONE;
}

static int set_path(struct host *host, int setting, const char *path)
{
	if (path && (*path != '/' || text_has_control(path) || !conf_quote_for(path)))
		return fail(EXIT_USAGE, "%s must be a plain, absolute path, not '%s'",
			    setting_key(setting), path);
	return host_set(host, setting, path);
}

static int apply_kind(struct host *host)
{
	char retain[24];

	if (host->retain && host->kind > KIND_RAW)
		return fail(EXIT_USAGE, "--retain is only for a raw log: other applications trim it");
	if (host->kind && host->kind < KIND_LOCKS && log_is_reserved(&host->conf.add))
		return conf_fail(&host->conf, EXIT_REFUSED, 0, "it is for another kind than --for");
	snprintf(retain, sizeof(retain), "%llu", (unsigned long long)host->retain);
	return host_set(host, SETTING(locks), host->kind == KIND_LOCKS ? "yes" : NULL) ?:
	       host_set(host, SETTING(kernel), host->kind == KIND_MACHINE ? "machine" : NULL) ?:
	       host_set(host, SETTING(copy_rule), host->single_copy) ?:
	       host_set(host, SETTING(retain), host->retain ? retain : NULL);
}

/* A playbook keeps naming the first device after resize has moved the journal. */
static bool has_moved(const struct host *host)
{
	struct ipc_status status;

	return host->keeps_role && !ipc_status(host->ipc, host->conf.group, &status) &&
	       status.state == PAXOS_STATE_OK &&
	       device_is_running(host->conf.add.device, status.device);
}

/* By default, the key is beside the file. */
static int apply_paths(struct host *host)
{
	struct conf *conf = &host->conf;
	const char *slash = strrchr(conf->path, '/');
	char *directory = must(*conf->path == '/' ? strdup("") : get_current_dir_name());

	host->other_device = host->device && conf->add.device &&
			     !device_same(host->device, conf->add.device);
	if (host->other_device && has_moved(host)) {
		warning("--device is ignored, because the node runs on %s; to move the journal, run paxosctl resize %s %s",
			conf->add.device, conf->path, host->device);
		host->other_device = false;
		host->device = NULL;
	}
	if (!conf->add.device && snprintf(conf->device, sizeof(conf->device), "%s/%s.journal",
					  marker_directory(), conf->group) > 0)
		conf->add.device = conf->device;
	if (!conf->add.key_file &&
	    snprintf(conf->key_file[0], PATH_MAX, "%s%s%.*s%s.key", directory, *directory ? "/" : "",
		     slash ? (int)(slash + 1 - conf->path) : 0, conf->path, conf->group) > 0)
		conf->add.key_file = conf->key_file[0];
	free(directory);
	return set_path(host, SETTING(device), host->device) ?:
	       set_path(host, SETTING(key_file), host->key_file);
}

/* The file may be a copy of another host's, so its node counts only if the disk agrees. */
static void take_own_section(struct host *host)
{
	struct conf *conf = &host->conf;
	const struct conf_peer *own = conf_find_peer(conf, host_owns_disk(host) ? host->disk.node :
									       conf->node);

	if (own && own->priority_line)
		conf->add.priority = own->priority;
	if (own && own->leader_line)
		conf->add.never_lead = own->never_lead;
	if (host->own.address.family || host->own.host[0])
		return;
	if (own)
		host->own = *own;
	else if (address_is_host(&conf->add.listen) && address_is_local(&conf->add.listen))
		host->own.address = conf->add.listen;
}

/* Only an administrator may list the groups, so this fails before any file is written. */
static int connect_as_admin(struct host *host)
{
	struct ipc_status *list;
	unsigned int count;
	int error, code;

	host->ipc = ipc_get(&code);
	if (!host->ipc)
		return code;
	error = ipc_status_list(host->ipc, &list, &count);
	if (error)
		return error == -EPERM ? fail(EXIT_REFUSED, "not permitted: run this as root") :
					 ipc_fail(host->ipc, error);
	free(list);
	return EXIT_DONE;
}

int host_open(struct host *host)
{
	struct conf *conf = &host->conf;
	char path[PATH_MAX];
	int code = connect_as_admin(host);

	host->configured = !access(conf->path, F_OK);
	if (!code && host->configured)
		code = conf_read(strcpy(path, conf->path), conf);
	code = code ?: apply_paths(host);
	if (code)
		return code;
	device_label(conf->add.device, &host->disk);
	conf_identify(conf);
	take_own_section(host);
	roster_add_peers(&host->roster, &host->list);
	roster_add_peers(&host->roster, conf);
	return apply_kind(host);
}

bool host_holds(const struct host *host, const uint8_t cluster[16])
{
	return host->disk.node && !memcmp(host->disk.cluster, cluster, sizeof(host->disk.cluster));
}

bool host_owns_disk(const struct host *host)
{
	if (host->configured && !host->conf.line[SETTING(cluster)])
		return host->disk.node;
	return host->configured && host_holds(host, host->conf.add.cluster);
}

bool host_is_running(const struct host *host)
{
	struct ipc_status status;

	return !ipc_status(host->ipc, host->conf.group, &status);
}

bool host_is_copy(const struct host *host)
{
	const struct roster_member *own = roster_find(&host->roster, host->disk.node);

	return own && own->answers &&
	       (!host_is_running(host) || (own->twice && !address_is_local(&own->first)));
}

union address host_route_to(const union address *to, in_port_t port)
{
	int fd = to->family ? socket(to->family, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;
	union address found = {}, from;
	const int lasting = IPV6_PREFER_SRC_PUBLIC;
	socklen_t size = sizeof(from);

	if (fd < 0)
		return found;
	/* A temporary address does not outlast a reboot. */
	if (to->family == AF_INET6)
		setsockopt(fd, IPPROTO_IPV6, IPV6_ADDR_PREFERENCES, &lasting, sizeof(lasting));
	if (!connect(fd, (const void *)to, address_size(to)) &&
	    !getsockname(fd, (void *)&from, &size))
		address_from_socket(&found, (const void *)&from, port);
	close(fd);
	return found;
}

int host_find_addresses(struct host *host)
{
	const struct roster *roster = &host->roster;
	const struct roster_member *member, *end = roster->member + roster->members;
	struct conf_peer *own = &host->own;
	in_port_t port = own->port ?: ntohs(roster->sponsor.v4.sin_port);

	/* A rebuilt host's address need not be the one that it sends from. */
	for (member = roster->member; member < end && !own->address.family; member++)
		if (!member->answers && ntohs(member->first.v4.sin_port) == port &&
		    address_is_local(&member->first))
			own->address = member->first;
	for (member = roster->member; member < end && !own->address.family; member++)
		own->address = host_route_to(&member->first, port);
	if (!own->address.family)
		return fail(EXIT_REFUSED, "cannot tell this host's address: pass --address");
	port = ntohs(own->address.v4.sin_port);
	for (member = roster->member; member < end && !own->second.family; member++) {
		union address second = host_route_to(&member->second, port);

		if (!host->address && !address_equal(&second, &own->address))
			own->second = second;
	}
	return EXIT_DONE;
}
