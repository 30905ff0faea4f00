// SPDX-License-Identifier: GPL-2.0
/*
 * Events: reports changes in a group to netlink listeners.  This file owns struct paxos_events.
 *
 * Most events are derived by comparing the view that the engine has just published with the state
 * that was last reported.  The code that makes a change therefore does not have to report it, and a
 * change that is undone before the next view is not reported at all.  Occurrences that leave no
 * trace in the view arrive as notices from the core.
 *
 * Everything here runs under the engine lock, except paxos_events_gone().
 */
#include "../disk/journal.h"
#include "../group.h"
#include "../netlink/family.h"
#include "../trace.h"
#include "diagnose.h"
#include "events.h"
#include "notices.h"

static void send_event(struct paxos_group *group, const struct paxos_group_event *event)
{
	u64 sequence = ++group->events.sequence;

	if (group->net)
		paxos_nl_event(group->net, group->name, sequence, event);
}

/*
 * Send GROUP_ADDED, which is always the first event, as soon as the group can be found by name.
 * Returns true if it has been sent, so that other events may follow.
 */
static bool begin_events(struct paxos_group *group)
{
	struct paxos_group_event event = { .type = PAXOS_HAPPENED_GROUP_ADDED,
	.node = group->node };

	if (group->events.sequence)
		return true;
	if (!READ_ONCE(group->ready))
		return false;
	group->events.state = PAXOS_STATE_STARTING;
	group->events.room = PAXOS_ROOM_OK;
	send_event(group, &event);
	return true;
}

#define REFUSALS_MAX	8u	/* most refusal events per election timeout */

/* Anyone who can reach the port can cause refusals, which must not drown out other events. */
static bool too_many_refusals(struct paxos_group *group)
{
	struct paxos_events *events = &group->events;

	if (group->now_us - events->refusals_us >= (u64)group->election_ms * USEC_PER_MSEC) {
		events->refusals_us = group->now_us;
		events->refusals = 0;
	}
	return ++events->refusals > REFUSALS_MAX;
}

static void report_state(struct paxos_group *group, u8 state, u16 code, const char *reason)
{
	struct paxos_group_event event = {
		.type = PAXOS_HAPPENED_STATE,
		.now = state,
		.was = group->events.state,
		.reason_code = code,
		.text = reason,
	};

	if (event.now == event.was)
		return;
	group->events.state = state;
	trace_paxos_state(group->name, group->node, event.now, event.was, reason);
	send_event(group, &event);
}

static void report_role(struct paxos_group *group, u8 role)
{
	struct paxos_group_event event = {
		.type = PAXOS_HAPPENED_ROLE,
		.now = role,
		.was = group->events.role,
	};

	if (event.now == event.was)
		return;
	group->events.role = role;
	send_event(group, &event);
}

static void report_leader(struct paxos_group *group, const struct paxos_view *view)
{
	struct paxos_group_event event = {
		.type = PAXOS_HAPPENED_LEADER,
		.node = view->leader,
		.number = view->ballot,
	};

	if (event.node == group->events.leader)
		return;
	group->events.leader = event.node;
	if (event.node)
		paxos_stats_add(&group->stats, PAXOS_STATS_A_LEADERS, 1);
	paxos_notice_leader(group->name, event.node);
	trace_paxos_leader(group->name, group->node, event.node, event.number);
	send_event(group, &event);
}

static void report_room(struct paxos_group *group)
{
	struct paxos_group_event event = {
		.type = PAXOS_HAPPENED_ROOM,
		.now = group->published.room
	};

	if (event.now == group->events.room)
		return;
	group->events.room = event.now;
	if (event.now != PAXOS_ROOM_OK)
		event.text = paxos_diagnose_blocking_claim(group);
	send_event(group, &event);
}

/* Send the event and log the warning once each, until the usage has dropped to one half. */
static void report_filling(struct paxos_group *group)
{
	struct paxos_group_event event = { .type = PAXOS_HAPPENED_FILLING };
	u8 filling = group->published.filling, *reported = &group->events.filling;

	if (!paxos_journal_uses(group->journal, 4))
		*reported = PAXOS_FILLING_NONE;
	if (filling <= *reported)
		return;
	event.text = paxos_diagnose_blocking_claim(group);
	if (filling == PAXOS_FILLING_UNTRIMMED)
		paxos_notice_untrimmed(group->name, event.text);
	if (*reported == PAXOS_FILLING_NONE)
		send_event(group, &event);
	*reported = filling;
}

static void report_slots(struct paxos_group *group, const struct paxos_view *view)
{
	struct paxos_group_event trimmed = { .type = PAXOS_HAPPENED_TRIMMED, .number = view->trim };
	struct paxos_group_event damaged = {
		.type = PAXOS_HAPPENED_DAMAGED,
		.number = view->damaged
	};
	struct paxos_events *events = &group->events;

	if (view->trim != events->trim && events->has_baseline)
		send_event(group, &trimmed);
	events->trim = view->trim;
	if (view->damaged == events->damaged)
		return;
	events->damaged = view->damaged;
	send_event(group, &damaged);
}

static bool is_in_view(const struct paxos_view *view, u16 node, u32 hint)
{
	u32 i;

	if (hint < view->peers && view->peer[hint].node == node)
		return true;
	for (i = 0; i < view->peers; i++)
		if (view->peer[i].node == node)
			return true;
	return false;
}

static void report_member(struct paxos_group *group, struct paxos_reported_peer *reported,
			  bool member, bool voter)
{
	struct paxos_group_event event = {
		.type = PAXOS_HAPPENED_MEMBER,
		.node = reported->node,
		.number = group->published.view.config,
		.member = member,
		.voter = voter,
	};
	bool changed = member != reported->member || voter != reported->voter;

	reported->member = member;
	reported->voter = voter;
	/* The members in the first view are not a change. */
	if (changed && group->events.has_baseline)
		send_event(group, &event);
}

/* Report the nodes that have disappeared from the view as removed, and free their entries. */
static void report_lost_peers(struct paxos_group *group, const struct paxos_view *view)
{
	struct paxos_reported_peer *reported;
	u32 i;

	for (i = 0; i < PAXOS_MEMBERS_MAX; i++) {
		reported = &group->events.peer[i];
		if (!reported->node || is_in_view(view, reported->node, i))
			continue;
		report_member(group, reported, false, false);
		reported->node = 0;
	}
}

/* Find or create the entry of @node.  @hint is the index at which it is most likely to be. */
static struct paxos_reported_peer *reported_peer(struct paxos_events *events, u16 node, u32 hint)
{
	struct paxos_reported_peer *free = NULL;
	u32 i;

	if (events->peer[hint].node == node)
		return &events->peer[hint];
	for (i = 0; i < PAXOS_MEMBERS_MAX; i++) {
		if (events->peer[i].node == node)
			return &events->peer[i];
		if (!events->peer[i].node && (!free || i == hint))
			free = &events->peer[i];
	}
	/* @free is not NULL: a view has no more nodes than entries, and old nodes were freed. */
	*free = (struct paxos_reported_peer) { .node = node, .health = PAXOS_HEALTH_UNREACHABLE };
	return free;
}

/* Under load a peer may lag and catch up constantly: report that once per election timeout. */
static bool too_soon(const struct paxos_group *group, const struct paxos_reported_peer *reported,
		     u8 health)
{
	bool lags = reported->health == PAXOS_HEALTH_OK && health == PAXOS_HEALTH_CATCH_UP;
	bool has_caught_up = reported->health == PAXOS_HEALTH_CATCH_UP && health == PAXOS_HEALTH_OK;

	return (lags || has_caught_up) && reported->health_us &&
	       group->now_us - reported->health_us < (u64)group->election_ms * USEC_PER_MSEC;
}

static void report_health(struct paxos_group *group, struct paxos_reported_peer *reported,
			  u8 health)
{
	struct paxos_group_event event = {
		.type = PAXOS_HAPPENED_PEER,
		.node = reported->node,
		.now = health,
		.was = reported->health,
	};

	if (event.now == event.was || too_soon(group, reported, health))
		return;
	reported->health = health;
	reported->health_us = group->now_us;
	send_event(group, &event);
}

static void report_peers(struct paxos_group *group, const struct paxos_view *view)
{
	const struct paxos_peer_view *peer;
	struct paxos_reported_peer *reported;
	u32 i;

	report_lost_peers(group, view);
	for (i = 0; i < view->peers; i++) {
		peer = &view->peer[i];
		if (!peer->node)
			continue;
		reported = reported_peer(&group->events, peer->node, i);
		report_member(group, reported, peer->member, peer->voter);
		if (!peer->self)
			report_health(group, reported, peer->health);
	}
}

void paxos_events_poll(struct paxos_group *group)
{
	const struct paxos_published *published = &group->published;
	const struct paxos_view *view = &published->view;

	/* The engine lock is enough for reading the snapshot: see struct paxos_published. */
	lockdep_assert_held(&group->lock);
	if (!begin_events(group))
		return;
	switch (group->phase) {
	case PAXOS_PHASE_STARTING:
		break;
	case PAXOS_PHASE_STOPPED:
		report_state(group, published->stopped_state, published->reason_code,
			     published->reason);
		break;
	case PAXOS_PHASE_RUNNING:
		report_state(group, view->state, view->reason_code, view->reason);
		report_role(group, view->role);
		report_leader(group, view);
		report_peers(group, view);
		report_slots(group, view);
		report_filling(group);
		report_room(group);
		group->events.has_baseline = true;
		break;
	}
}

void paxos_events_notice(struct paxos_group *group, const struct paxos_notice *notice)
{
	struct paxos_group_event event = { .node = notice->node, .number = notice->slot };

	lockdep_assert_held(&group->lock);
	switch (notice->type) {
	case PAXOS_NOTICE_REFUSED:
		event.type = PAXOS_HAPPENED_REFUSED;
		event.text = paxos_refused_why(notice->why);
		break;
	case PAXOS_NOTICE_REFUSED_US:
		event.type = PAXOS_HAPPENED_REFUSED_US;
		event.text = paxos_refused_why(notice->why);
		break;
	case PAXOS_NOTICE_CONFIRMED:
		event.type = PAXOS_HAPPENED_CONFIRMED;
		break;
	case PAXOS_NOTICE_COMPLETE:
		event.type = PAXOS_HAPPENED_COMPLETE;
		break;
	case PAXOS_NOTICE_REPAIRED:
		event.type = PAXOS_HAPPENED_REPAIRED;
		break;
	case PAXOS_NOTICE_TWO_VALUES:
		event.type = PAXOS_HAPPENED_TWO_VALUES;
		break;
	default:
		/* The view shows this change, so paxos_events_poll() reports it. */
		return;
	}
	if (event.text && too_many_refusals(group))
		return;
	if (begin_events(group))
		send_event(group, &event);
}

void paxos_events_gone(struct paxos_group *group, struct net *net)
{
	struct paxos_group_event event = { .type = PAXOS_HAPPENED_GROUP_GONE, .node = group->node };

	paxos_nl_event(net, group->name, ++group->events.sequence, &event);
}
