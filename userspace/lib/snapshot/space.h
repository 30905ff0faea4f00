/* SPDX-License-Identifier: LGPL-2.1-only */
/* When to save, and how much of the log to keep. */
#ifndef PAXOS_LIB_SPACE_H
#define PAXOS_LIB_SPACE_H

#include "../ipc.h"

/* The state of a program's automatic trims.  All zeroes at first. */
struct space {
	uint64_t urgent;	/* a smaller trim was refused, so trim through this slot; or 0 */
	uint64_t size;		/* of the snapshot that a restart reads; the owner sets it */
	bool unsized;		/* the state is elsewhere, and may be far larger */
	uint64_t rest_us;	/* no save is due before this time */
};

/*
 * @slot, lowered to every claim except the program's own one, @name; 0 if that would trim nothing.
 * Every automatic trim must pass through here, because the kernel lets a trim override claims.
 */
uint64_t space_allowed(const char *name, const struct ipc_status *status, uint64_t slot);
/* A trim has ended with @error, which is 0 or negative.  @applied is the program's last slot. */
void space_trimmed(struct space *space, int error, uint64_t applied);
/*
 * The slot through which the log should be trimmed now, or 0 if there is enough room.  If no
 * durable snapshot reaches that slot, save one first.  @applied is the program's last slot, and
 * @saved is that of its durable snapshot.
 */
uint64_t space_goal(const struct space *space, const char *name, const struct ipc_status *status,
		    uint64_t applied, uint64_t saved);
/* True if the log after slot @saved has outgrown the snapshot, so that a new one is due. */
bool space_outgrown(const struct space *space, const struct ipc_status *status, uint64_t applied,
		    uint64_t saved, uint64_t now);
/* A save has ended at @now, after @duration_us. */
void space_saved(struct space *space, uint64_t duration_us, uint64_t now);
/* The last slot that is not worth keeping although there is room, at most @saved; or 0. */
uint64_t space_surplus(const struct space *space, const char *name,
		       const struct ipc_status *status, uint64_t saved);
/* The slot that should be saved so that a peer can trim, or 0. */
uint64_t space_wanted(const struct ipc_status *status, uint64_t applied, uint64_t saved);
/* The pause after a failed save that took @duration_us, and followed @failures other ones. */
uint64_t space_pause_us(unsigned int failures, uint64_t duration_us);

/* Limits the work that other hosts request to a tenth of the time.  All zeroes at first. */
struct budget {
	uint64_t repaid_us;	/* by then, the work so far is a tenth of the time */
};

/* Such work has ended at @now, after @duration_us. */
void budget_spend(struct budget *budget, uint64_t duration_us, uint64_t now);
/* True if further work has to wait. */
bool budget_is_spent(const struct budget *budget, uint64_t now);

#endif
