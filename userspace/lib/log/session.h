/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * A session with one group: it delivers the log in order, retries proposals until their outcome
 * is known, and survives restarts of the group and reloads of the kernel module.
 */
#ifndef PAXOS_LIB_SESSION_H
#define PAXOS_LIB_SESSION_H

#include "entry.h"
#include "link.h"

struct session;

/* Events are raised by session_process().  session_check() may also raise restarted(). */
struct session_events {
	/* The next slot.  @value is NULL unless the slot holds a value. */
	void (*entry)(void *context, uint64_t slot, const void *value, size_t size);
	/* The next slot is a no-op that replaces what a salvage could not recover.  Optional. */
	void (*missing)(void *context, uint64_t slot);
	/* Proposal @number was chosen, and stays pending until it is forgotten.  Optional. */
	void (*chosen)(void *context, uint64_t number, uint64_t slot);
	/* Proposal @number ended.  -ETIMEDOUT: its outcome is unknown; else it is never chosen. */
	void (*failed)(void *context, uint64_t number, int error, const char *why);
	/* The outcome of session_request().  @why is NULL if @error is 0. */
	void (*answered)(void *context, enum link_command command, int error, uint64_t slot,
			 const char *why);
	/* The next slot is gone from this node, or from all of its peers.  May be repeated. */
	void (*trimmed)(void *context);
	/* The group was restarted, possibly with another log.  The session is now paused. */
	void (*restarted)(void *context);
	/* A message from the channel.  Optional. */
	void (*message)(void *context, uint16_t node, const void *data, size_t size);
};

struct session_options {
	const char *group;
	const char *name;	/* of the claim and the channel; must outlive the session */
	const struct entry_format *format;	/* of the program's own entries */
	bool channel;		/* keep the channel open, if the kernel module has channels */
	bool channel_optional;	/* session_open() succeeds without it */
	bool patient;		/* retry while the journal is full or the group is stopped */
	bool lazy;		/* deliver slots only while a proposal waits for them */
	const struct session_events *events;
	void *context;
};

/* The session begins paused. */
int session_open(struct session **session, const struct session_options *options,
		 char problem[IPC_PROBLEM_MAX]);
void session_close(struct session *session);
/* Describes the error that a function below has just returned. */
const char *session_error(struct session *session, int error);

/* One descriptor for an event loop, valid until session_close(); or a negative errno. */
int session_fd(struct session *session);
/* Makes the descriptor readable, and the next session_process() return at once. */
void session_wake(struct session *session);
/*
 * Waits for at most @timeout_ms and does a bounded amount of work.  There is work at least every
 * SESSION_TICK_MS.  It does nothing when called from an event.
 */
#define SESSION_TICK_MS 100
void session_process(struct session *session, int timeout_ms);

enum owner_verdict {
	OWNER_OURS,		/* the log is this program's, or nobody's yet */
	OWNER_FOREIGN,
	OWNER_READING,		/* call again at once */
	OWNER_WAITING,		/* call again later, with a newer status */
};

/*
 * A program without any state of this log must get OWNER_OURS before it claims or follows the log,
 * also after a restart of the group.  Until then it must request no barrier.  *@why explains the
 * other verdicts, and is valid until the next call.
 */
enum owner_verdict session_check_owner(struct session *session, const struct ipc_status *status,
				       const char **why);

/* Delivers the slots after @last, and sends proposals. */
void session_follow(struct session *session, uint64_t last);
/* Stops both. */
void session_pause(struct session *session);
/* Continues the delivery after slot @last. */
void session_skip(struct session *session, uint64_t last);
/* While a session rests, it has no periodic work.  Nothing may be pending. */
void session_rest(struct session *session, bool on);

/*
 * Prepares for one more proposal.  False if that has to wait.  An entry is @full if waiting would
 * not add much to it.  Only such entries widen the window, and use more of it than one lane.
 */
bool session_make_room(struct session *session, bool full);
/* Takes @value, which comes from malloc().  Numbers increase.  Call session_make_room() first. */
void session_propose(struct session *session, uint64_t number, void *value, size_t size, bool full,
		     uint64_t deadline_us);
/* Moves the deadlines of the pending proposals by @us, but not beyond @limit_us. */
void session_postpone(struct session *session, uint64_t us, uint64_t limit_us);
/* Ends proposal @number, if it is pending.  Call it for each own entry that is delivered. */
void session_delivered(struct session *session, uint64_t number);
/* Stops retrying proposals @from through @to. */
void session_forget(struct session *session, uint64_t from, uint64_t to);

/* One of each command at a time; -EBUSY otherwise.  On success, answered() follows. */
int session_request(struct session *session, enum link_command command, uint64_t slot,
		    uint32_t timeout_ms);
bool session_requesting(const struct session *session, enum link_command command);
/* The same, but blocks until there is a result. */
int session_call(struct session *session, enum link_command command, uint64_t slot,
		 uint32_t timeout_ms, struct ipc_result *result);

int session_status(struct session *session, struct ipc_status *status);
/* Tells all members how the application is doing.  Call it every IPC_REPORT_MS; it may fail. */
int session_report(struct session *session, const struct ipc_report *report);
/* 0 if the log is readable.  -EIDRM: the group was restarted, and restarted() was raised. */
int session_check(struct session *session);
/* Passes @count entries to @visit, which may return an error.  Fails unless all were read. */
int session_read(struct session *session, uint64_t from, uint64_t count,
		 int (*visit)(void *context, uint64_t slot, const void *value, size_t size),
		 void *context);
/* Why the channel could not be reopened after a restart of the group, or 0. */
int session_channel_error(const struct session *session);
/* Sends a message on the channel, without any guarantee. */
void session_send(struct session *session, uint16_t node, const void *data, size_t size);

#endif
