/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_COMMANDS_H
#define PAXOSCTL_COMMANDS_H

#include "cli/args.h"
#include "../lib/ipc.h"

/* COMMAND() defines each of these beside its code. */
extern const struct command create_command, join_command, retire_command;
extern const struct command propose_command, learn_command, status_command, barrier_command,
	sandbox_up_command, sandbox_stop_command, sandbox_start_command, sandbox_down_command,
	config_new_command, config_check_command, config_diff_command, init_command, up_command,
	down_command, lock_command, locks_command, move_command, standby_command, wait_command,
	top_command, monitor_command, stats_command, bench_command, member_list_command,
	member_add_command, member_promote_command, member_remove_command, member_replace_command,
	member_move_command, leader_command, leader_transfer_command, upgrade_finalize_command,
	genkey_command, key_add_command, key_use_command, key_drop_command, trim_command,
	snapshot_installed_command, claim_set_command, claim_del_command, claim_list_command,
	backup_command, compare_command, inspect_command, salvage_command, format_command,
	group_add_command, group_del_command, group_list_command, peer_add_command,
	peer_del_command, peer_list_command, help_command, completion_command;

/* These print help, and return the exit status 0. */
int help_overview(bool all);
int help_describe(const struct command *command);

/* The table of commands itself, for what is made of it; NULL: it has no entry @at. */
const struct command *command_at(size_t at);

/* Runs one command line; @argv[0] is skipped. */
int command_line(int argc, char **argv, bool in_batch);
/* The command lines of @path, or of standard input if that is "-". */
int batch_run(const char *path, bool keep_going);

#endif
