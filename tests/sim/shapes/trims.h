/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SIM_SHAPES_TRIMS_H
#define _SIM_SHAPES_TRIMS_H

#include "../sim.h"

#define POLL_US		25000u

void trims_begin(struct sim *sim, u32 tolerance);
void trims_begin_raw(struct sim *sim, u64 retain);
void trims_add(struct node *node);
void trims_poll(struct sim *sim);
void trims_request(struct node *node, u64 slot);
void trims_everything(struct node *node);
void trims_allow_blocked_skip(void);
void trims_expect_no_warning(const struct node *node);
void trims_expect_reports(struct sim *sim);
void trims_expect_room(struct sim *sim, u64 since_us);
u64 trims_peak(const struct node *node);
void trims_report(void);

/* kept.c */
extern bool kept_no_new_values;		/* the group is offered none, and has none in flight */
extern u64 kept_displaced;		/* trims for space that passed a value, in all runs */

void kept_check_step(struct node *node, const struct paxos_view *view, bool tie_breaker);
void kept_check_report(const struct node *node, const struct paxos_view *view);

/* housekeeping.c */
void housekeeping_run(struct sim *sim);

#endif /* _SIM_SHAPES_TRIMS_H */
