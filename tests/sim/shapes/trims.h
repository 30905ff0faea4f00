/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SIM_SHAPES_TRIMS_H
#define _SIM_SHAPES_TRIMS_H

#include "../sim.h"

#define POLL_US		25000u

void trims_begin(struct sim *sim, u32 tolerance);
void trims_add(struct node *node);
void trims_poll(struct sim *sim);
void trims_request(struct node *node);
void trims_everything(struct node *node);
void trims_expect_no_warning(const struct node *node);
void trims_expect_reports(struct sim *sim);
void trims_expect_room(struct sim *sim, u64 since_us);
void trims_report(void);

#endif /* _SIM_SHAPES_TRIMS_H */
