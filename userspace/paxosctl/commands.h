/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_COMMANDS_H
#define PAXOSCTL_COMMANDS_H

#include "cli/args.h"
#include "../lib/ipc.h"

/* What the table in main.c points to, one file per noun. */
extern const struct option format_options[];
extern const struct option salvage_options[];
extern const struct option inspect_options[];
extern const struct option init_options[];
extern const struct option config_new_options[];
extern const struct option group_add_options[];
extern const struct option propose_options[];
extern const struct option learn_options[];
extern const struct option monitor_options[];
extern const struct option stats_options[];
extern const struct option status_options[];
extern const struct option trim_options[];
extern const struct option backup_options[];
extern const struct option up_options[];
extern const struct option bench_options[];
extern const struct option sandbox_up_options[];
extern const struct option lock_options[];
extern const struct option locks_options[];

int format_run(const struct args *args);
int inspect_run(const struct args *args);
int salvage_run(const struct args *args);
int group_add_run(const struct args *args);
int group_del_run(const struct args *args);
int group_list_run(const struct args *args);
int peer_add_run(const struct args *args);
int peer_del_run(const struct args *args);
int peer_list_run(const struct args *args);
int up_run(const struct args *args);
int init_run(const struct args *args);
int sandbox_up_run(const struct args *args);
int sandbox_down_run(const struct args *args);
int sandbox_start_run(const struct args *args);
int sandbox_stop_run(const struct args *args);
int config_new_run(const struct args *args);
int config_check_run(const struct args *args);
int config_diff_run(const struct args *args);
int key_add_run(const struct args *args);
int key_use_run(const struct args *args);
int key_drop_run(const struct args *args);
int status_run(const struct args *args);
int propose_run(const struct args *args);
int learn_run(const struct args *args);
int leader_run(const struct args *args);
int leader_transfer_run(const struct args *args);
int barrier_run(const struct args *args);
int member_list_run(const struct args *args);
int member_add_run(const struct args *args);
int member_move_run(const struct args *args);
int member_promote_run(const struct args *args);
int member_remove_run(const struct args *args);
int member_replace_run(const struct args *args);
int trim_run(const struct args *args);
int snapshot_installed_run(const struct args *args);
int claim_set_run(const struct args *args);
int claim_del_run(const struct args *args);
int claim_list_run(const struct args *args);
int backup_run(const struct args *args);
int compare_run(const struct args *args);
int upgrade_finalize_run(const struct args *args);
int lock_run(const struct args *args);
int locks_run(const struct args *args);
int move_run(const struct args *args);
int standby_run(const struct args *args);
int wait_run(const struct args *args);
int monitor_run(const struct args *args);
int stats_run(const struct args *args);
int bench_run(const struct args *args);
int top_run(const struct args *args);
int help_run(const struct args *args);
int genkey_run(const struct args *args);
int completion_run(const struct args *args);

/* The table of commands itself, for what is made of it; NULL: it has no entry @at. */
const struct command *command_at(size_t at);

/* Runs one command line; @argv[0] is skipped. */
int command_line(int argc, char **argv, bool in_batch);
/* The command lines of @path, or of standard input if that is "-". */
int batch_run(const char *path);

#endif
