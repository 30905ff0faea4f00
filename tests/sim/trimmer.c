// SPDX-License-Identifier: GPL-2.0
/*
 * Automatic trimming on a simulated node.  It gives kmod/core/trimming its input, exchanges the
 * REPORTs and carries out the steps, as kmod/engine/retain.c and reports.c do.  An application of
 * the simulator turns it on by calling trimmer_look() and trimmer_submit() regularly.
 */
#include "../../include/paxos/application.h"
#include "sim.h"

#define TABLE_SLOTS	64u	/* between two kept tables */

u64 trimmer_trims, trimmer_skips;

struct paxos_usage trimmer_usage(const struct disk *disk)
{
	return (struct paxos_usage) {
		.size = disk->ring.size, .used = disk->used,
		.filling = paxos_ring_filling(&disk->ring, disk->used),
		.full = paxos_ring_full(&disk->ring, disk->used),
		.low = paxos_ring_low(&disk->ring, disk->used),
	};
}

/* The node has lost its memory. */
void trimmer_forget(struct node *node)
{
	struct trimmer *trimmer = &node->trimmer;
	u32 i;

	for (i = 0; i < PAXOS_MEMBERS_MAX; i++)
		free(trimmer->exchange.peer[i]);
	*trimmer = (struct trimmer) { .kept = trimmer->kept };
}

void trimmer_receive(struct node *node, const struct paxos_hdr *head, const struct paxos_message *m)
{
	int member = paxos_replica_member(node->replica, head->from);
	struct paxos_exchange *exchange = &node->trimmer.exchange;
	struct paxos_peer_report *peer;

	if (member < 0 || head->to_session != node->nonce ||
	    head->from_session != paxos_replica_session(node->replica, member) ||
	    !paxos_exchange_admits(exchange, paxos_replica_reporters(node->replica), member, head,
				   m))
		return;
	peer = malloc(sizeof(*peer));
	if (!peer || !paxos_report_read(&peer->report, node_clock_us(node), m))
		sim_fail(node->sim, "n%u cannot read a REPORT", node->id);
	free(paxos_exchange_store(exchange, member, head, peer, node_clock_us(node)));
}

static void add_claims(const struct node *node, const struct paxos_view *view,
		       struct paxos_node_report *report)
{
	const struct trimmer *trimmer = &node->trimmer;
	struct paxos_reported_claim *claim = report->claim;

	if (trimmer->kept.application) {
		*claim = (struct paxos_reported_claim) {
			.name = "libpaxos", .held = true, .slot = trimmer->kept.saved,
		};
		claim->saved = paxos_exchange_is_saved(view, report->trim, claim, false);
		claim++;
	}
	if (trimmer->machine_ready)
		*claim++ = (struct paxos_reported_claim) {
			.name = PAXOS_MACHINE_CLAIM,
			.report = { PAXOS_PRESENCE_RUNNING, .known = true, .ready = true },
		};
	if (trimmer->kept.claim)
		*claim++ = (struct paxos_reported_claim) {
			.name = "reader", .held = true, .slot = trimmer->kept.claim,
		};
	report->claims = claim - report->claim;
}

static void report_if_due(struct node *node, const struct paxos_view *view, u32 reporters)
{
	struct trimmer *trimmer = &node->trimmer;
	struct paxos_node_report report = {
		.trim = node->trimmed,
		.wanted = port_max(paxos_trimming_wanted(&trimmer->rules.in), trimmer->requested),
		.size = node->disk.ring.size, .used = node->disk.used,
	};
	u32 to = paxos_exchange_due(&trimmer->exchange, reporters, view, report.trim, report.wanted,
				    trimmer->fresh, node_clock_us(node)), length;
	struct paxos_message message;
	u8 bytes[PAXOS_REPORT_MAX];
	struct paxos_buf *body;

	if (!to)
		return;
	trimmer->fresh = false;
	report.number = ++trimmer->reports;
	add_claims(node, view, &report);
	length = paxos_report_write(&report, node_clock_us(node), bytes);
	body = buf_new(length);
	memcpy(body->data, bytes, length);
	node_read_own(node, PAXOS_REPORT, body, &message);
	transport_send(node, to, &message);
	paxos_buf_put(body);
}

/* As kmod/disk/values.c. */
static void count_values(struct sim *sim, struct paxos_trimming_input *in)
{
	u64 slot = model_slot(sim, in->delivered)->value_slot;

	in->oldest_value = in->delivered + 1;
	for (in->values = 0; in->values < in->retain && slot > in->trim; in->values++) {
		in->oldest_value = slot;
		slot = sim->model.slot[slot - 1].value_slot;
	}
}

static void fill_input(struct node *node, const struct paxos_view *view)
{
	const struct trimmer_kept *kept = &node->trimmer.kept;
	struct paxos_trimming_input *in = &node->trimmer.rules.in;
	const struct disk *disk = &node->disk;

	in->retain = kept->retain;
	in->keep_copy = kept->keep_copy;
	in->never_leads = node->never_leads;
	in->exclusive = node->sim->config.exclusive || node->sim->config.no_reclaim;
	in->heartbeat_ms = node->heartbeat_ms;
	in->election_ms = node->election_ms;
	paxos_trimming_view(in, view);
	count_values(node->sim, in);
	in->capacity = paxos_ring_capacity(&disk->ring);
	in->used = disk->used;
	in->value_bytes = disk_value_bytes(disk);
	in->fullness = in->used * 1000 / in->capacity;
	in->trim_due = paxos_ring_trim_due(&disk->ring, disk->used);
	in->low = paxos_ring_low(&disk->ring, disk->used);
	in->freeing = node->trimmed < view->trim;
	in->least = disk_trim_point(disk, paxos_trimming_least_bytes(in));
	in->ample = disk_trim_point(disk, paxos_trimming_ample_bytes(in));
	in->kept_table = in->ample / TABLE_SLOTS * TABLE_SLOTS;
	in->checkpoint = kept->checkpoint > view->trim ? kept->checkpoint : 0;
	in->claim = kept->claim ?: PAXOS_UNBOUNDED;
	in->claim_is_application = kept->application && kept->saved <= in->claim;
	if (in->claim_is_application)
		in->claim = kept->saved;
	in->saved.own = kept->application;
}

/* Take a new @view of a node that is up, and report to its peers if that is due. */
void trimmer_look(struct node *node, struct paxos_view *view)
{
	struct trimmer *trimmer = &node->trimmer;
	struct paxos_exchange *exchange = &trimmer->exchange;
	u32 reporters = paxos_replica_reporters(node->replica), i;

	trimmer->kept.on = true;
	paxos_replica_view(node->replica, view);
	fill_input(node, view);
	paxos_trimming_look(&trimmer->rules);
	for (i = 0; i < PAXOS_MEMBERS_MAX; i++)
		if (exchange->peer[i])
			free(paxos_exchange_expire(exchange, reporters, i, view->peer[i].node,
						   paxos_replica_session(node->replica, i)));
	trimmer->kept.applications =
		paxos_exchange_saved(exchange, reporters, view, &trimmer->rules.in,
				     trimmer->kept.applications, node_clock_us(node));
	report_if_due(node, view, reporters);
}

static void end_step(struct node *node, enum paxos_trimming_outcome outcome)
{
	struct trimmer *trimmer = &node->trimmer;

	if (outcome == PAXOS_TRIMMING_DONE)
		++*(trimmer->rules.step.skip ? &trimmer_skips : &trimmer_trims);
	trimmer->call = 0;
	paxos_trimming_end(&trimmer->rules, outcome, node_clock_us(node));
}

/* Pass on the outcome of a step that has ended.  True if another may begin. */
bool trimmer_ready(struct node *node)
{
	struct trimmer *trimmer = &node->trimmer;
	const struct call *call = trimmer->call ? model_call_at(node->sim, trimmer->call) : NULL;

	if (call && call->state == CALL_CHOSEN)
		end_step(node, PAXOS_TRIMMING_DONE);
	else if (call && call->state != CALL_PENDING)
		end_step(node, call->why == PAXOS_WHY_TRIMMED ? PAXOS_TRIMMING_AGAIN :
								PAXOS_TRIMMING_FAILED);
	return paxos_trimming_ready(&trimmer->rules, node_clock_us(node));
}

/* Submit the step that the rules have begun.  As in kmod/engine/dispatch.c, a trim may wait. */
void trimmer_submit(struct node *node)
{
	struct trimmer *trimmer = &node->trimmer;
	const struct paxos_trimming_step *step = &trimmer->rules.step;
	const struct paxos_trimming_input *in = &trimmer->rules.in;

	if (!step->through || trimmer->call || !node_has_room(node, CALL_TRIM))
		return;
	if (!step->skip && step->through > in->durable) {
		if (in->low)
			end_step(node, PAXOS_TRIMMING_FAILED);
		return;
	}
	trimmer->call = model_call(node, step->skip ? CALL_INSTALLED : CALL_TRIM, 0);
	model_call_at(node->sim, trimmer->call)->slot = step->through;
	if (step->skip)
		node->installing = step->through;
	sim_push(node->sim, 1000ull * step->timeout_ms, HAPPENS_GIVE_UP, node->index,
		 trimmer->call);
	node_take_call(node, trimmer->call);
}
