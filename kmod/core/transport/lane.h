/* SPDX-License-Identifier: GPL-2.0 */
/* Lanes: the sending half of a path.  Private to the transport; path.h has the structures. */
#ifndef _PAXOS_CORE_LANE_H
#define _PAXOS_CORE_LANE_H

#include "path.h"

static inline struct paxos_outgoing *paxos_lane_at(const struct paxos_lane *lane, u32 index)
{
	return &lane->outgoing[index & (lane->capacity - 1)];
}

static inline bool paxos_lane_empty(const struct paxos_lane *lane)
{
	return lane->head == lane->tail;
}

/* Is the bulk lane full, apart from the reserve for what one flush of the replica may add? */
static inline bool paxos_lane_crowded(const struct paxos_lane *lane)
{
	return lane->tail - lane->head >= PAXOS_BULK_MAX - PAXOS_BULK_RESERVE;
}

static inline bool paxos_lane_has_inflight(const struct paxos_lane *lane)
{
	return lane->flight_head != lane->flight_tail;
}

/* Can another burst be tracked?  If not, only a probe is sent, and it displaces the oldest. */
static inline bool paxos_lane_can_track(const struct paxos_lane *lane)
{
	return lane->flight_tail - lane->flight_head < lane->capacity;
}

/*
 * On a short path, waiting for a delayed ACK is most of the time that it takes to repair a loss.
 * Prompt ACKs are extra datagrams, so only a path that has recently lost something asks for them.
 */
static inline bool paxos_lane_wants_prompt_acks(const struct paxos_path *path,
						const struct paxos_lane *lane)
{
	return path->lost && lane->rtt.smoothed_us < 2 * PAXOS_ACK_DELAY_US;
}

/* The approximate wire size of a datagram with @size payload bytes, including IPv4 and UDP. */
static inline u32 paxos_wire_bytes(u32 size)
{
	return size + PAXOS_DATAGRAM_OVERHEAD + 28;
}

void paxos_lane_init(struct paxos_lane *lane, struct paxos_outgoing *outgoing,
		     struct paxos_inflight *flight, u32 capacity, u32 rtt_us);
void paxos_lane_retire(struct paxos_path *path, struct paxos_lane *lane);
void paxos_lane_drop_inflight(struct paxos_path *path, struct paxos_lane *lane);
void paxos_lane_clear(struct paxos_path *path, struct paxos_lane *lane);
void paxos_lane_resend(struct paxos_lane *lane, u32 index, u32 frags);
struct paxos_outgoing *paxos_lane_next(struct paxos_lane *lane);
void paxos_lane_sent(struct paxos_path *path, struct paxos_lane *lane,
		     const struct paxos_burst *burst, bool segmented, u64 counter, u64 now_us);
u32 paxos_acked_mask(const struct paxos_wire_ack *ack, u32 counter);
u64 paxos_lane_acked(struct paxos_path *path, struct paxos_lane *lane,
		     const struct paxos_wire_ack *ack, u64 now_us);
u64 paxos_lane_due_us(const struct paxos_lane *lane, u64 max_us);
void paxos_lane_expire(struct paxos_path *path, struct paxos_lane *lane, u64 now_us);

#endif /* _PAXOS_CORE_LANE_H */
