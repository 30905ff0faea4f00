# SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note
#
# The generic netlink family "paxos" in the kernel's format for such specifications
# (Documentation/netlink of Linux), for programs that generate their client, and for
# tools/net/ynl.  include/uapi/linux/paxos.h has the same for people, and says more;
# tests/static/netlink-spec compares them, and what kmod/netlink/family.c takes.
---
name: paxos
protocol: genetlink-legacy
uapi-header: linux/paxos.h
doc: >-
  Hosts that agree on an ordered log of values (Multi-Paxos): groups, their members,
  proposals, the log, and what is to be known of them.

c-family-name: paxos-genl-name
c-version-name: paxos-genl-version
kernel-policy: per-op
version: 1

definitions:
  -
    type: const
    name: value-max
    value: 32768
    doc: bytes in a value, at least 1
  -
    type: const
    name: name-max
    value: 31
    doc: bytes in a group name
  -
    type: const
    name: device-path-max
    value: 255
    doc: bytes in a device path
  -
    type: const
    name: groups-max
    value: 64
    doc: groups in one network namespace
  -
    type: const
    name: nodes-max
    value: 31
    doc: nodes of a group
  -
    type: const
    name: voters-max
    value: 7
    doc: voters of a group
  -
    type: const
    name: node-id-max
    value: 65535
    doc: node ids are 1..this
  -
    type: const
    name: inflight-max
    value: 256
    doc: unanswered proposals and commands of a socket
  -
    type: const
    name: timeout-max-ms
    value: 3600000
    doc: of one proposal or command
  -
    type: const
    name: heartbeat-min-ms
    value: 10
    doc: of HEARTBEAT_MS
  -
    type: const
    name: heartbeat-max-ms
    value: 10000
    doc: of HEARTBEAT_MS
  -
    type: const
    name: election-max-ms
    value: 120000
    doc: of ELECTION_MS
  -
    type: const
    name: priority-max
    value: 255
    doc: Highest PRIORITY
  -
    type: const
    name: key-size
    value: 32
    doc: bytes in a key
  -
    type: const
    name: message-text-max
    value: 79
    doc: bytes of an extack message
  -
    type: const
    name: reason-max
    value: 159
    doc: bytes of REASON, in STATUS and EVENT
  -
    type: const
    name: clients-max
    value: 512
    doc: client sessions; then the oldest is evicted
  -
    type: const
    name: client-window
    value: 8
    doc: newest sequences remembered of a client
  -
    type: const
    name: removed-max
    value: 1024
    doc: nodes removed in the life of a cluster
  -
    type: const
    name: claims-max
    value: 16
    doc: claims on the log of one node
  -
    name: channels-max
    type: const
    value: 16
    doc: Open channels of a group on one node
  -
    type: const
    name: ancestors-max
    value: 8
    doc: predecessors recorded for a salvaged log
  -
    type: const
    name: histogram-buckets
    value: 28
    doc: of each latency in STATS
  -
    type: const
    name: heartbeat-default-ms
    value: 100
    doc: without HEARTBEAT_MS
  -
    type: const
    name: election-default-ms
    value: 1000
    doc: without ELECTION_MS, or 10 heartbeats
  -
    type: const
    name: timeout-default-ms
    value: 10000
    doc: without TIMEOUT_MS
  -
    type: enum
    name: mode
    enum-name: paxos-mode
    name-prefix: paxos-mode-
    doc: who proposes
    value-start: 1
    entries:
      -
        name: multi
        doc: one elected leader
      -
        name: basic
        doc: every node runs both phases for each value of its own
  -
    type: enum
    name: learn
    enum-name: paxos-learn
    name-prefix: paxos-learn-
    doc: how nodes learn what is chosen
    value-start: 1
    entries:
      -
        name: leader
        doc: the commit index rides on the leader's messages
      -
        name: broadcast
        doc: >-
          acceptors tell every node: a message delay less
  -
    type: enum
    name: member-op
    enum-name: paxos-member-op
    name-prefix: paxos-member-
    doc: a change of the configuration
    value-start: 1
    entries:
      -
        name: add
        doc: NODE, which is up with --join, becomes a learner
      -
        name: promote
        doc: the caught-up learner NODE becomes a voter
      -
        name: remove
        doc: NODE is no member any more, and its id never is again
      -
        name: replace
        doc: the learner OTHER becomes a voter in place of NODE
      -
        name: move
        doc: NODE, a member, is reached at ADDRESS from now on
  -
    type: enum
    name: entry-type
    enum-name: paxos-entry-type
    name-prefix: paxos-entry-
    doc: what a slot holds
    value-start: 1
    entries:
      -
        name: noop
        doc: >-
          nothing: a leader's filler, or a duplicate that was delivered before
      -
        name: value
        doc: a value
      -
        name: config
        doc: a new configuration of the group, without VALUE
  -
    type: enum
    name: role
    enum-name: paxos-role
    name-prefix: paxos-role-
    doc: >-
      PAXOS_STATUS_A_ROLE, PAXOS_A_ROLE: what this node does
    value-start: 1
    entries:
      -
        name: follower
        doc: votes, and leaves proposing to the leader
      -
        name: candidate
        doc: votes, and wants to lead
      -
        name: leader
        doc: votes, and proposes for all
      -
        name: learner
        doc: does not vote
  -
    type: enum
    name: state
    enum-name: paxos-state
    name-prefix: paxos-state-
    doc: >-
      PAXOS_STATUS_A_STATE: may this node take part?
    value-start: 1
    entries:
      -
        name: starting
        doc: its journal is being replayed
      -
        name: unconfirmed
        doc: >-
          a fresh voter that waits until every voter named at format has
          confirmed one disk for each node id
      -
        name: ok
        doc: takes part
      -
        name: forgotten
        doc: lost something that it had promised; replace it
      -
        name: suspended
        doc: >-
          its disk failed, or peers know other members than it does; it
          neither votes nor proposes
      -
        name: no-quorum
        doc: takes part, but hears no majority
      -
        name: removed
        doc: is no member any more; it may be deleted
      -
        name: snapshot-needed
        doc: >-
          every peer has trimmed what this node lacks: install a snapshot of
          the application, then say SNAPSHOT_INSTALLED
      -
        name: joining
        doc: formatted to join; not yet added to the group
  -
    type: enum
    name: health
    enum-name: paxos-health
    name-prefix: paxos-health-
    doc: PAXOS_PEER_A_HEALTH
    value-start: 1
    entries:
      -
        name: ok
        doc: heard of within an election timeout
      -
        name: catch-up
        doc: heard of, but more than a window behind
      -
        name: unreachable
        doc: not heard of, or without an address
      -
        name: refused
        doc: >-
          a host that claims this id has another disk than the one confirmed
          for it, or an older state of it: a restored image
      -
        name: forgotten
        doc: lost something that it had promised; it does not vote
  -
    type: enum
    name: room
    enum-name: paxos-room
    name-prefix: paxos-room-
    doc: room in the journal of a node
    value-start: 1
    entries:
      -
        name: ok
        doc: there is
      -
        name: full
        doc: >-
          little: no new values while no majority has more, and soon none here
      -
        name: low
        doc: >-
          for nothing but a trim: this node does not vote until then
  -
    type: enum
    name: stray-kind
    enum-name: paxos-stray-kind
    name-prefix: paxos-stray-
    doc: why a datagram was dropped
    value-start: 1
    entries:
      -
        name: cluster
        doc: it is of another cluster
      -
        name: node
        doc: >-
          it is for another node, NODE: its sender has a wrong address
      -
        name: refused
        doc: >-
          its sender says it is NODE and is refused: REFUSAL, WHY
      -
        name: malformed
        doc: it is none of this module's, or of another version's
      -
        name: moved
        doc: >-
          none was dropped, but NODE, which does not answer where this node looks
          for it, speaks from elsewhere
      -
        name: unsent
        doc: >-
          none came, but one to NODE, at ADDRESS, could not leave this host: ERROR
      -
        name: broken
        doc: >-
          its tag is wrong: it was changed on its way, or forged
      -
        name: no-key
        doc: >-
          its sender, who says to be NODE, seals with KEY, which is not taken here
  -
    type: enum
    name: refusal
    enum-name: paxos-refusal
    name-prefix: paxos-refusal-
    doc: why a node was refused
    value-start: 1
    entries:
      -
        name: disk
        doc: its id is another disk's
      -
        name: unknown
        doc: >-
          its id is not in the configuration; it may be about to join
      -
        name: stale
        doc: >-
          it once said more than its disk holds: a restored image
      -
        name: removed
        doc: its id was removed
  -
    type: enum
    name: happened
    enum-name: paxos-happened
    name-prefix: paxos-happened-
    doc: >-
      PAXOS_EVENT_A_TYPE: what happened, and what else is told of it
    value-start: 1
    entries:
      -
        name: group-added
        doc: >-
          the group was created here, as NODE; in state starting. Its events
          are counted from this one on
      -
        name: group-gone
        doc: it was deleted here, and its device is free
      -
        name: state
        doc: >-
          the state of this node is STATE now, and was STATE_WAS; REASON as in
          STATUS, if there is one
      -
        name: role
        doc: >-
          the role of this node is ROLE now, and was ROLE_WAS (absent: it had
          none yet)
      -
        name: leader
        doc: >-
          NODE leads, with BALLOT; NODE absent: no leader is known
      -
        name: peer
        doc: >-
          the health of peer NODE is HEALTH now, and was HEALTH_WAS. That a
          peer lags and has caught up is told once in an election timeout at
          most
      -
        name: member
        doc: >-
          NODE is a member (MEMBER 1) or is not (0), and votes (VOTER 1) or
          does not, by the configuration of SLOT (0: the first), the newest
      -
        name: complete
        doc: >-
          the configuration of SLOT is complete: nodes that it left out may go
      -
        name: confirmed
        doc: >-
          first start: all voters have confirmed each other's disks
      -
        name: refused
        doc: >-
          a host that claims to be NODE was refused: WHY
      -
        name: refused-us
        doc: >-
          NODE refused this node: WHY
      -
        name: trimmed
        doc: slots through SLOT are trimmed here
      -
        name: room
        doc: >-
          the room in this node's journal is ROOM now; may name a CLAIM
      -
        name: damaged
        doc: >-
          the values of COUNT slots are damaged here now, and fetched from
          peers; COUNT 0: none is any more
      -
        name: repaired
        doc: slot SLOT was damaged and is whole again
      -
        name: two-values
        doc: >-
          two values for SLOT at one ballot, of NODE if that is known: a node
          lies, or was run twice
      -
        name: filling
        doc: >-
          three quarters of what new values may take of this node's journal are
          used: it is to be trimmed before there is no ROOM. Told again only if
          half was free in between, and for a log that trims itself only if a
          CLAIM prevents that
  -
    type: enum
    name: reason
    enum-name: paxos-reason
    name-prefix: paxos-reason-
    doc: stable code of a REASON, whose wording may change
    value-start: 1
    entries:
      -
        name: bootstrap-waiting
        doc: >-
          bootstrap is waiting for initial voters
      -
        name: bootstrap-mismatch
        doc: >-
          an initial voter was formatted with a different voter list
      -
        name: join-required
        doc: >-
          this node was formatted as an initial voter, but the group already
          exists
      -
        name: id-in-use
        doc: >-
          the group knows this node id with a different disk
      -
        name: not-member
        doc: >-
          a peer's configuration does not list this node
      -
        name: join-no-contact
        doc: >-
          joining, and no member replies
      -
        name: join-waiting
        doc: >-
          joining, and waiting to be added
      -
        name: join-fetching
        doc: >-
          joining, and fetching the log
      -
        name: removed
        doc: >-
          this node was removed from the group
      -
        name: stale-disk
        doc: >-
          a peer has seen a later state of this disk
      -
        name: state-lost
        doc: >-
          the disk lost state that this node had promised
      -
        name: membership-conflict
        doc: >-
          other voters report a different membership for the same slots
      -
        name: internal-error
        doc: >-
          an internal check failed
      -
        name: snapshot-needed
        doc: >-
          the peers have trimmed slots that this node lacks
      -
        name: snapshot-for-repair
        doc: >-
          a delivered slot is corrupt here, and no peer has it
      -
        name: value-corrupt
        doc: >-
          an undecided slot is corrupt on every voter that replied
      -
        name: no-quorum
        doc: >-
          fewer than a majority of the voters are able to vote
      -
        name: no-leader
        doc: >-
          an election is in progress
      -
        name: leader-unreachable
        doc: >-
          the link to the leader is broken in at least one direction
      -
        name: group-full
        doc: >-
          no majority of the voters has journal space for new values
      -
        name: journal-filling
        doc: >-
          this node's journal is almost full
      -
        name: journal-full
        doc: >-
          this node's journal accepts no new values
      -
        name: journal-exhausted
        doc: >-
          the journal's reserve is used up, so this node does not vote
      -
        name: disk-failed
        doc: >-
          a write failed
      -
        name: disk-hung
        doc: >-
          a write has not completed in time
      -
        name: disk-reused
        doc: >-
          another host started from the disk while this host slept
      -
        name: vm-restored
        doc: >-
          the host was restored from a VM snapshot
      -
        name: start-failed
        doc: >-
          recovery from the journal failed
      -
        name: slot-stalled
        doc: >-
          no majority accepts a proposed slot
      -
        name: not-catching-up
        doc: >-
          this node is behind and makes no progress
      -
        name: host-busy
        doc: >-
          the host is too busy for the configured timeouts
      -
        name: engine-stalled
        doc: >-
          the group's thread has stopped making progress
      -
        name: journal-claimed
        doc: >-
          this node's journal is full or almost full because the lowest claim
          prevents automatic trimming

attribute-sets:
  -
    name: paxos
    name-prefix: paxos-a-
    enum-name: paxos-attr
    doc: top-level attributes
    attributes:
      -
        name: group
        type: string
        doc: 1..PAXOS_NAME_MAX bytes of [A-Za-z0-9_.-]
      -
        name: device
        type: string
        doc: >-
          What status calls the block device: the path that the caller opened
      -
        name: device-fd
        type: s32
        doc: >-
          The caller's descriptor of the block device, opened with O_RDWR |
          O_EXCL; the group is created on the open file, and the caller may
          close it when it has its answer. Who keeps it open keeps the device
          in use after the group is gone
      -
        name: listen
        type: binary
        doc: >-
          struct sockaddr_in or sockaddr_in6: address to bind. If it exists
          only in a VRF, the group uses that VRF
      -
        name: insecure
        type: flag
        doc: >-
          The caller accepts that datagrams are neither encrypted nor
          authenticated: the key `none`
      -
        name: heartbeat-ms
        type: u32
        doc: Interval of the leader's heartbeats
      -
        name: election-ms
        type: u32
        doc: Election timeout, at least 3 heartbeats
      -
        name: node
        type: u16
        doc: Node id, 1..PAXOS_NODE_ID_MAX
      -
        name: address
        type: binary
        doc: struct sockaddr_in or sockaddr_in6
      -
        name: cluster
        type: binary
        display-hint: uuid
        checks:
          exact-len: 16
        doc: Cluster UUID
      -
        name: proposal
        type: nest
        nested-attributes: proposal
        multi-attr: true
      -
        name: result
        type: nest
        nested-attributes: result
        multi-attr: true
      -
        name: slot
        type: u64
        doc: A slot
      -
        name: count
        type: u64
        doc: Number of slots
      -
        name: first
        type: u64
        doc: First slot that is retained
      -
        name: chosen
        type: u64
        doc: >-
          Commit index: all slots up to it are chosen
      -
        name: generation
        type: u64
        doc: >-
          Identifies one run of the group on this node: random, never 0, and new
          whenever the group is created. If PROPOSE, BARRIER, TRIM,
          SNAPSHOT_INSTALLED or CLAIM_SET has one that differs from the group's,
          the request is refused with EIDRM and nothing is queued
      -
        name: entry
        type: nest
        nested-attributes: entry
      -
        name: status
        type: nest
        nested-attributes: status
      -
        name: peer
        type: nest
        nested-attributes: peer
        multi-attr: true
      -
        name: pad
        type: pad
      -
        name: mode
        type: u8
        enum: mode
        doc: The same on every node
      -
        name: learn
        type: u8
        enum: learn
        doc: The same on every node
      -
        name: role
        type: u8
        enum: role
        doc: >-
          PAXOS_ROLE_FOLLOWER (a voter) or PAXOS_ROLE_LEARNER: what the caller
          takes this node for; EINVAL if its configuration says otherwise
      -
        name: timeout-ms
        type: u32
        doc: Of a queued command, default PAXOS_TIMEOUT_DEFAULT_MS
      -
        name: member-op
        type: u8
        enum: member-op
      -
        name: other
        type: u16
        doc: The second node of a REPLACE
      -
        name: force
        type: flag
      -
        name: event
        type: nest
        nested-attributes: event
      -
        name: stats
        type: nest
        nested-attributes: stats
      -
        name: reset
        type: flag
      -
        name: gid
        type: u32
        doc: >-
          Group id, of the caller's user namespace, whose members may use the
          group: propose, barrier, learn and status (not its dump), if both
          are members, who opened the socket and who sends by it
      -
        name: retain
        type: u64
        doc: >-
          Slots that the log keeps when it trims itself, fewer if the journal
          would be full; absent or 0: it does not. The node also skips slots
          that it lacks and its peers have trimmed. Neither passes a claim
      -
        name: all
        type: flag
      -
        name: gid-snapshots
        type: flag
        doc: >-
          Members of GID may say as well what snapshots there are: trim and
          snapshot-installed
      -
        name: key
        type: binary
        checks:
          exact-len: key-size
        doc: >-
          What all nodes of the group have: datagrams are encrypted and
          authenticated by it. It is wiped from the request, and never told
      -
        name: next-key
        type: binary
        checks:
          exact-len: key-size
        doc: One more, whose datagrams are taken, too
      -
        name: key-id
        type: u32
        doc: >-
          What a key is called, which is no secret: the same on all nodes of
          the group, and another one in another cluster; 0: `none`
      -
        name: claim
        type: string
        doc: >-
          Name of a claim; same syntax as GROUP
      -
        name: priority
        type: u8
        doc: >-
          Of this node, default 0. A leader hands over to a healthy voter with
          a higher one
      -
        name: channel
        type: string
        doc: Name of a channel; same syntax as GROUP
      -
        name: data
        type: binary
        checks:
          min-len: 1
          max-len: value-max
        doc: A channel message
      -
        name: exclusive
        type: flag
        doc: >-
          Reserve the log for one kernel module, such as paxos_lock. propose,
          trim, snapshot-installed, channels and RETAIN are refused (EPERM), and
          members of GID may use only status and learn. learned is not sent. The
          group needs KEY or INSECURE even on loopback, and with a key it cannot
          exchange datagrams with a member that lacks the flag
  -
    name: proposal
    name-prefix: paxos-proposal-a-
    enum-name: paxos-proposal-attr
    doc: one proposal
    attributes:
      -
        name: value
        type: binary
        doc: 1..PAXOS_VALUE_MAX bytes
      -
        name: cookie
        type: u64
        doc: Echoed in the result
      -
        name: timeout-ms
        type: u32
        doc: Default PAXOS_TIMEOUT_DEFAULT_MS
      -
        name: pad
        type: pad
      -
        name: client
        type: u64
        doc: >-
          A client id, not 0. A retry of SEQUENCE through any node returns the
          original slot, for the last PAXOS_CLIENT_WINDOW sequences of the
          PAXOS_CLIENTS_MAX most recently active clients. The values are not
          compared. An older sequence or an evicted client gets ESTALE. An
          evicted client is forgotten after 5120 further evictions, or when a
          log of format 1 is finalized: a retry that it sends after that is
          delivered again
      -
        name: sequence
        type: u64
        doc: >-
          From 1; with CLIENT. No more than PAXOS_CLIENT_WINDOW - 1 below the
          newest that was chosen, else ESTALE
  -
    name: result
    name-prefix: paxos-result-a-
    enum-name: paxos-result-attr
    doc: what became of one proposal
    attributes:
      -
        name: cookie
        type: u64
        doc: Of the proposal
      -
        name: error
        type: u32
        doc: >-
          0 or a positive errno. The outcome is unknown after ETIMEDOUT,
          ESHUTDOWN (the group was deleted), EIO (this node is suspended) and
          ESTALE (SEQUENCE is too old, or CLIENT was evicted). EHOSTUNREACH:
          the proposal never left this node and is withdrawn; one with CLIENT
          gets ETIMEDOUT or EIO instead. ENOSPC: the journal is full and this
          attempt was refused; another attempt with the same CLIENT and
          SEQUENCE may still be chosen
      -
        name: slot
        type: u64
        doc: The slot it was chosen in; with ERROR 0 only
      -
        name: ballot
        type: u64
        doc: >-
          Ballot at which this node holds it: round in the high 48 bits, node
          in the low 16
      -
        name: pad
        type: pad
      -
        name: message
        type: string
        doc: What is wrong and what to do; with some ERRORs
  -
    name: entry
    name-prefix: paxos-entry-a-
    enum-name: paxos-entry-attr
    doc: one chosen slot
    attributes:
      -
        name: slot
        type: u64
      -
        name: ballot
        type: u64
        doc: >-
          Ballot at which this node holds it (nodes may differ in it, never in
          the value)
      -
        name: origin
        type: u16
        doc: Node that proposed it
      -
        name: type
        type: u8
        enum: entry-type
      -
        name: value
        type: binary
        doc: With type VALUE only
      -
        name: pad
        type: pad
  -
    name: status
    name-prefix: paxos-status-a-
    enum-name: paxos-status-attr
    doc: state of one group on this node
    attributes:
      -
        name: node
        type: u16
        doc: This node
      -
        name: cluster
        type: binary
        display-hint: uuid
        checks:
          exact-len: 16
        doc: Cluster UUID
      -
        name: incarnation
        type: u64
        doc: How often this node was started
      -
        name: role
        type: u8
        enum: role
      -
        name: state
        type: u8
        enum: state
      -
        name: reason
        type: string
        doc: >-
          Why nothing is chosen, or why this node does not take part; absent
          when all is well
      -
        name: leader
        type: u16
        doc: The leader; absent when none is known
      -
        name: ballot
        type: u64
        doc: Highest ballot promised, or heard of the leader
      -
        name: voters
        type: u8
        doc: Number of voters
      -
        name: voters-up
        type: u8
        doc: Voters heard of within an election timeout, this one included
      -
        name: chosen
        type: u64
        doc: Commit index
      -
        name: durable
        type: u64
        doc: All slots up to it are chosen and on this disk
      -
        name: delivered
        type: u64
        doc: All slots up to it can be learned here
      -
        name: first
        type: u64
        doc: First retained slot
      -
        name: device
        type: string
      -
        name: disk-size
        type: u64
        doc: Bytes of the journal ring
      -
        name: disk-used
        type: u64
        doc: Bytes of it in use
      -
        name: progress
        type: u8
        doc: Percent of the replay done; in state starting
      -
        name: listen
        type: binary
        doc: struct sockaddr_in or sockaddr_in6
      -
        name: peer
        type: nest
        nested-attributes: peer
        multi-attr: true
        doc: One per other node of the configuration
      -
        name: pad
        type: pad
      -
        name: mode
        type: u8
        enum: mode
      -
        name: learn
        type: u8
        enum: learn
      -
        name: voter
        type: u8
        doc: 1 if this node votes
      -
        name: damaged
        type: u64
        doc: >-
          Slots whose value rotted here and is being fetched from peers;
          absent: none
      -
        name: replay
        type: nest
        nested-attributes: replay
        doc: What the start found on the disk; absent while it is being replayed
      -
        name: state-ms
        type: u64
        doc: How long STATE has been what it is
      -
        name: room
        type: u8
        enum: room
        doc: >-
          Room in the journal; absent until this node runs
      -
        name: disk-error
        type: u32
        doc: >-
          A positive errno: the write to the disk that failed, and suspended
          this node; absent: none did
      -
        name: snapshot
        type: u64
        doc: >-
          In state snapshot-needed: install one of all through this slot, or a
          later one; absent: none is needed
      -
        name: stray
        type: nest
        nested-attributes: stray
        multi-attr: true
        doc: >-
          One for each kind of which there were any: datagrams that came and
          were not for this group
      -
        name: gid
        type: u32
        doc: >-
          Group id, in the reader's user namespace, whose members may use the
          group; absent: none
      -
        name: pending
        type: u32
        doc: >-
          Requests of this node's callers, netlink's and the kernel's, that
          have no answer yet
      -
        name: retain
        type: u64
        doc: >-
          Slots that the log keeps when it trims itself; absent: it does not
      -
        name: gid-snapshots
        type: flag
        doc: Members of GID may trim and say snapshot-installed
      -
        name: key
        type: u32
        doc: >-
          Id of the key that seals what this node sends; 0: `none`
      -
        name: other-key
        type: u32
        doc: >-
          Of one more that it takes; absent: there is no other
      -
        name: reason-code
        type: u16
        enum: reason
        doc: >-
          Present whenever REASON is
      -
        name: log-id
        type: binary
        display-hint: uuid
        checks:
          exact-len: 16
        doc: >-
          Identity of the log, the same on every node. Each bootstrap and each
          salvage creates a new one. It equals CLUSTER for a log that began in
          log format 1 or 2. Absent until this node has a slot or has contacted
          a member
      -
        name: ancestor
        type: nest
        nested-attributes: ancestor
        multi-attr: true
        doc: >-
          Newest first: the logs that this one was salvaged from. Only with
          LOG_ID
      -
        name: claim
        type: nest
        nested-attributes: claim
        multi-attr: true
      -
        name: tolerance
        type: s32
        doc: >-
          How many more voters may fail before the group loses its quorum,
          counting only voters that are able to vote; negative: it has none
      -
        name: safe-to-stop
        type: u8
        doc: >-
          1 if the other voters that are able to vote are a majority
      -
        name: can-vote
        type: u8
        doc: >-
          1 if this node is a voter and is able to vote on new slots
      -
        name: version
        type: u32
        doc: >-
          Version of this module: major << 16 | minor << 8 | patch
      -
        name: log-format
        type: u8
        doc: >-
          Log format in effect; absent unless recovery has completed
      -
        name: log-format-max
        type: u8
        doc: >-
          Newest log format that this module supports
      -
        name: heartbeat-ms
        type: u32
        doc: >-
          As in GROUP_ADD
      -
        name: election-ms
        type: u32
        doc: >-
          As in GROUP_ADD
      -
        name: priority
        type: u8
        doc: >-
          As in GROUP_ADD
      -
        name: pinned
        type: u8
        doc: >-
          1 if this node leads because of a LEADER_TRANSFER, and therefore
          ignores priorities
      -
        name: slow-disk
        type: u8
        doc: >-
          1 if this node's disk is much slower than those of a majority, or was
          when it recently led. It is then the last choice as leader
      -
        name: exclusive
        type: flag
        doc: The log is reserved for a kernel module
      -
        name: owner
        type: string
        doc: >-
          The name under which that module has pinned the group, at most
          PAXOS_NAME_MAX bytes; absent until it has
  -
    name: ancestor
    name-prefix: paxos-ancestor-a-
    enum-name: paxos-ancestor-attr
    doc: a log that this one was salvaged from
    attributes:
      -
        name: log-id
        type: binary
        display-hint: uuid
        checks:
          exact-len: 16
        doc: >-
          Its identity
      -
        name: through
        type: u64
        doc: >-
          The two logs agree through this slot
      -
        name: pad
        type: pad
  -
    name: claim
    name-prefix: paxos-claim-a-
    enum-name: paxos-claim-attr
    doc: an application's claim on this node's log
    attributes:
      -
        name: name
        type: string
      -
        name: slot
        type: u64
        doc: >-
          Automatic trimming keeps every slot after it
      -
        name: pad
        type: pad
  -
    name: stray
    name-prefix: paxos-stray-a-
    enum-name: paxos-stray-attr
    doc: dropped datagrams of one kind, and the last of them
    attributes:
      -
        name: kind
        type: u8
        enum: stray-kind
      -
        name: count
        type: u64
        doc: How many came since the group was created here
      -
        name: ago-ms
        type: u64
        doc: How long ago the last came
      -
        name: address
        type: binary
        doc: >-
          struct sockaddr_in or sockaddr_in6: where it came from
      -
        name: node
        type: u16
        doc: >-
          See stray-kind; absent: none
      -
        name: why
        type: string
        doc: >-
          REFUSAL in words; absent: none
      -
        name: pad
        type: pad
      -
        name: refusal
        type: u8
        enum: refusal
        doc: >-
          absent: none
      -
        name: error
        type: u8
        doc: >-
          an errno, positive; absent: none
      -
        name: key
        type: u32
        doc: >-
          id of a key; 0: `none`; absent: no key is at fault
  -
    name: replay
    name-prefix: paxos-replay-a-
    enum-name: paxos-replay-attr
    doc: what the start of a group found on its disk
    attributes:
      -
        name: batches
        type: u64
        doc: Writes that were read back
      -
        name: records
        type: u64
        doc: Records in them
      -
        name: slots
        type: u64
        doc: Slots above the trim point, through the highest that has a record
      -
        name: bytes
        type: u64
        doc: Of the ring that were read back
      -
        name: time-us
        type: u64
        doc: How long the start took
      -
        name: torn
        type: u64
        doc: >-
          Sequence of a torn last write that was dropped: nobody had been told
          of it; absent: none
      -
        name: damaged
        type: u64
        doc: >-
          Slots whose value had rotted; absent: none
      -
        name: first-damaged
        type: u64
        doc: The first of them
      -
        name: lost
        type: string
        doc: What shows that this node has forgotten; absent if it has not
      -
        name: error
        type: u32
        doc: >-
          A positive errno: why the start failed; absent: it did not
      -
        name: pad
        type: pad
  -
    name: peer
    name-prefix: paxos-peer-a-
    enum-name: paxos-peer-attr
    doc: another node, as this one sees it
    attributes:
      -
        name: node
        type: u16
        doc: Its id
      -
        name: address
        type: binary
        doc: >-
          struct sockaddr_in or sockaddr_in6: ; absent until PEER_ADD gave one
      -
        name: voter
        type: u8
        doc: 1 if it votes
      -
        name: health
        type: u8
        enum: health
      -
        name: rtt-us
        type: u32
        doc: Round-trip time; 0 = none yet
      -
        name: chosen
        type: u64
        doc: The commit index it last told
      -
        name: heard-ms
        type: u64
        doc: >-
          Time since it was last heard of; absent: never
      -
        name: pad
        type: pad
      -
        name: disk
        type: binary
        display-hint: uuid
        checks:
          exact-len: 16
        doc: >-
          Disk UUID; absent: none confirmed yet
      -
        name: member
        type: u8
        doc: >-
          0: an address was given, but it is no member (yet)
      -
        name: used
        type: u16
        doc: >-
          How much of its journal is used, of 1000 parts, as it last told;
          absent: it never did
      -
        name: full
        type: u8
        doc: >-
          1: it takes no new values until it is trimmed, as it last told
      -
        name: key
        type: u32
        doc: >-
          As in status, of what came from it last; absent: nothing did
      -
        name: other-key
        type: u32
        doc: The same
      -
        name: format
        type: u8
        doc: >-
          The newest format of datagrams that it speaks; 1: that of modules
          which know no keys; absent: nothing came from it
      -
        name: can-vote
        type: u8
        doc: >-
          1 if it is a voter that is reachable, caught up and able to vote
      -
        name: reason-code
        type: u16
        enum: reason
        doc: >-
          Why it cannot vote, if it reports a cause
      -
        name: version
        type: u32
        doc: >-
          As in STATUS; absent: it has not been heard from
      -
        name: log-format-max
        type: u8
        doc: >-
          As in STATUS; absent: it has not been heard from
      -
        name: window
        type: u32
        doc: >-
          Congestion window of the path to it, in bytes; absent: unknown, as
          for a peer that runs version 0.1.0
      -
        name: loss-ppm
        type: u32
        doc: >-
          Recent datagrams to it that were lost, per million; only with WINDOW
      -
        name: retransmitted
        type: u64
        doc: >-
          Datagrams retransmitted to it since either node started; only with
          WINDOW
      -
        name: priority
        type: u8
        doc: >-
          As in STATUS; absent: it has not been heard from
      -
        name: slow-disk
        type: u8
        doc: >-
          As in STATUS
  -
    name: event
    name-prefix: paxos-event-a-
    enum-name: paxos-event-attr
    doc: >-
      one event of a group; enum paxos_happened says what is in it besides
      TYPE, SEQUENCE and TIME_NS
    attributes:
      -
        name: type
        type: u8
        enum: happened
      -
        name: sequence
        type: u64
        doc: >-
          Counts the group's events from 1; a gap: some were lost
      -
        name: time-ns
        type: u64
        doc: >-
          When it happened: nanoseconds since 1970, by this node's clock
      -
        name: node
        type: u16
        doc: The node that it is about
      -
        name: state
        type: u8
        enum: state
      -
        name: state-was
        type: u8
        enum: state
      -
        name: role
        type: u8
        enum: role
      -
        name: role-was
        type: u8
        enum: role
      -
        name: health
        type: u8
        enum: health
      -
        name: health-was
        type: u8
        enum: health
      -
        name: member
        type: u8
        doc: 0 or 1
      -
        name: voter
        type: u8
        doc: 0 or 1
      -
        name: slot
        type: u64
      -
        name: ballot
        type: u64
      -
        name: room
        type: u8
        enum: room
      -
        name: count
        type: u64
      -
        name: reason
        type: string
        doc: At most PAXOS_REASON_MAX bytes
      -
        name: why
        type: string
      -
        name: pad
        type: pad
      -
        name: reason-code
        type: u16
        enum: reason
        doc: >-
          Present whenever REASON is
      -
        name: claim
        type: string
        doc: >-
          The claim that prevents automatic trimming
  -
    name: stats
    name-prefix: paxos-stats-a-
    enum-name: paxos-stats-attr
    doc: >-
      what a group has counted on this node, since it was created here or
      RESET
    attributes:
      -
        name: since-ms
        type: u64
        doc: How long ago that was
      -
        name: chosen
        type: u64
        doc: Proposals of this node's callers that were chosen
      -
        name: unknown
        type: u64
        doc: Whose outcome is unknown (ETIMEDOUT, EIO)
      -
        name: withdrawn
        type: u64
        doc: Withdrawn for want of a quorum (EHOSTUNREACH)
      -
        name: full
        type: u64
        doc: Refused for want of room in the journal (ENOSPC)
      -
        name: stale
        type: u64
        doc: Of clients, outlived or evicted (ESTALE)
      -
        name: barriers
        type: u64
        doc: Barriers that were granted
      -
        name: values
        type: u64
        doc: Slots delivered here that hold a value
      -
        name: noops
        type: u64
        doc: That hold nothing
      -
        name: configs
        type: u64
        doc: That hold a configuration
      -
        name: value-bytes
        type: u64
        doc: Of the values delivered
      -
        name: leaders
        type: u64
        doc: How often another node was seen to lead
      -
        name: received
        type: u64
        doc: Datagrams that came
      -
        name: malformed
        type: u64
        doc: Of them, dropped as malformed
      -
        name: foreign
        type: u64
        doc: As another cluster's, or another node's
      -
        name: no-memory
        type: u64
        doc: For want of memory
      -
        name: sent
        type: u64
        doc: Datagrams sent
      -
        name: unsent
        type: u64
        doc: That the network stack did not take
      -
        name: writes
        type: u64
        doc: Writes to the journal that ended well
      -
        name: written-bytes
        type: u64
        doc: Of them
      -
        name: pad
        type: pad
      -
        name: commit
        type: nest
        nested-attributes: histogram
        doc: >-
          Of the CHOSEN: from the moment the proposal was queued until it was
          delivered here
      -
        name: write
        type: nest
        nested-attributes: histogram
        doc: >-
          Of the WRITES: from the moment one left for the device until it was
          durable
      -
        name: broken
        type: u64
        doc: Of those RECEIVED, dropped as changed on their way, or forged
      -
        name: no-key
        type: u64
        doc: Of them, as sealed with a key that is not taken, or by none
      -
        name: replayed
        type: u64
        doc: Of them, as having come before
  -
    name: histogram
    name-prefix: paxos-histogram-a-
    enum-name: paxos-histogram-attr
    doc: how long something took
    attributes:
      -
        name: sum-us
        type: u64
        doc: All together
      -
        name: bucket
        type: u64
        multi-attr: true
        doc: >-
          PAXOS_HISTOGRAM_BUCKETS times: number i, from 0, tells how many took
          at most 2^i us and more than the bucket before allows; the last, all
          that took longer
      -
        name: pad
        type: pad

operations:
  name-prefix: paxos-cmd-
  enum-name: paxos-cmd
  list:
    -
      name: group-add
      doc: >-
        Create a group in this namespace and start it. Needs GROUP, DEVICE,
        DEVICE_FD, LISTEN and, unless that is a loopback address, KEY or
        INSECURE (with both, datagrams with and without a key are taken, and
        none is sealed); takes NEXT_KEY beside KEY alone, HEARTBEAT_MS,
        ELECTION_MS, MODE, LEARN, ROLE, NODE (a device of another node is
        refused), GID, GID_SNAPSHOTS, RETAIN, PRIORITY and EXCLUSIVE.
        Answers with one
        GROUP_ADD message: GROUP, NODE, CLUSTER. The acknowledgment, too,
        comes when the disk has said whose it is; who does not wait for it
        finds no group yet (ENOENT, with a message that says so). The journal
        is replayed afterwards, in state "starting".
        EEXIST: the name is taken, or another
        group here is this node of this cluster; EBUSY: the device or the
        address is in use; EMEDIUMTYPE: the device holds something else, or is
        another node's; EPROTONOSUPPORT: it has another version of the disk
        format; EUCLEAN: its superblocks are damaged; ENOSPC: too many groups,
        or too small a device, or smaller than at format; EFBIG: too large a
        ring; EBADF: DEVICE_FD is not open; EACCES: not open for reading and
        writing; EROFS: the device is read-only; ENOTBLK: not a block device;
        EOPNOTSUPP: a zoned device; EADDRNOTAVAIL: LISTEN is not a local
        address, or exists in several VRFs; EAFNOSUPPORT: it is neither IPv4
        nor IPv6; EIO and the like: the device cannot be read.
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - device
            - device-fd
            - listen
            - insecure
            - heartbeat-ms
            - election-ms
            - node
            - mode
            - learn
            - role
            - gid
            - retain
            - gid-snapshots
            - key
            - next-key
            - priority
            - exclusive
        reply:
          attributes:
            - group
            - node
            - cluster
    -
      name: group-del
      doc: >-
        Stop and remove GROUP. Acknowledged at once; answered with a GROUP_DEL
        message (GROUP) when the device is free again. What is pending in the
        group is answered with ESHUTDOWN before. EBUSY: kernel code needs the
        group to stay; the message says who. A leader hands over first, which
        delays the answer by at most two seconds.
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
        reply:
          attributes:
            - group
    -
      name: group-get
      doc: >-
        Dump: one message per group: GROUP, NODE, CLUSTER, DEVICE, LISTEN.
      attribute-set: paxos
      flags: [uns-admin-perm]
      dump:
        reply:
          attributes:
            - group
            - node
            - cluster
            - device
            - listen
    -
      name: peer-add
      doc: >-
        Tell GROUP that node NODE is reached at ADDRESS; a known peer gets the
        new address. Answers with PEER_ADD: GROUP, NODE, ADDRESS. EINVAL: NODE
        is this node itself, or not in the configuration (allowed without a
        quorum, because this node may have missed a membership change), or
        ADDRESS has no port or is no one host's; EAFNOSUPPORT: the group
        listens on the other family; ENOSPC: too many nodes have addresses.
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - node
            - address
        reply:
          attributes:
            - group
            - node
            - address
    -
      name: peer-del
      doc: >-
        Forget the address of peer NODE of GROUP. Answers with PEER_DEL:
        GROUP, NODE. ENOENT: none was given.
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - node
        reply:
          attributes:
            - group
            - node
    -
      name: peer-get
      doc: >-
        Dump: the peers of GROUP, one message each: GROUP, and one PEER.
      attribute-set: paxos
      flags: [uns-admin-perm]
      dump:
        request:
          attributes:
            - group
        reply:
          attributes:
            - group
            - peer
    -
      name: propose
      doc: >-
        Propose the values of each PROPOSAL (repeated) in GROUP. Acknowledged
        when all are queued (ENOBUFS: none was, over PAXOS_INFLIGHT_MAX;
        EMSGSIZE: a value is longer than PAXOS_VALUE_MAX; EINVAL: empty). Each
        is answered exactly once, in a later PROPOSE message with the sequence
        number of the request: GROUP and RESULTs (repeated). Answers that the
        receive buffer refused are kept and sent again on PAXOS_CMD_RESULTS.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
            - proposal
            - generation
        reply:
          attributes:
            - group
            - result
    -
      name: results
      doc: Send what answers are kept for this socket.
      attribute-set: paxos
      do:
        reply:
          attributes:
            - group
            - result
    -
      name: learn
      doc: >-
        Dump of the chosen values of GROUP from slot SLOT (default: the first
        there is), at most COUNT (default: all that are chosen now). The first
        message holds GROUP, FIRST (first retained slot), CHOSEN (commit
        index) and GENERATION; then come messages with an ENTRY each. ESTALE:
        SLOT is trimmed (the message names the first there is), or was while
        it was read; EAGAIN: the group is starting, or the value of a slot is
        damaged and being fetched from peers; ESHUTDOWN: the group went away;
        EIO and the like: the disk cannot be read. After any of these go on
        from the slot after the last.
      attribute-set: paxos
      dump:
        request:
          attributes:
            - group
            - slot
            - count
        reply:
          attributes:
            - group
            - first
            - chosen
            - generation
            - entry
    -
      name: learned
      doc: >-
        Multicast to "learned" when new slots were delivered: GROUP, SLOT (the
        highest). Several slots may share one message, and one may be lost:
        read with LEARN from where you are.
      attribute-set: paxos
      mcgrp: learned
      event:
        attributes:
          - group
          - slot
    -
      name: status
      doc: Answers with STATUS of GROUP; as a dump, of each group.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
        reply:
          attributes:
            - group
            - status
      dump:
        reply:
          attributes:
            - group
            - status
    -
      name: barrier
      doc: >-
        Ask for a slot S such that every value answered before this request is
        at or below S; takes TIMEOUT_MS. Queued, and answered by a BARRIER
        message with the request's sequence number: GROUP and one RESULT whose
        SLOT is S. RESULT errors: EHOSTUNREACH: no majority confirmed it in
        time.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
            - timeout-ms
            - generation
        reply:
          attributes:
            - group
            - result
    -
      name: leader-transfer
      doc: >-
        Have NODE, a caught-up voter, lead GROUP; takes TIMEOUT_MS. Queued,
        and answered by a LEADER_TRANSFER message with a RESULT. RESULT
        errors: EINVAL: not a voter; EAGAIN: it has not caught up; ETIMEDOUT:
        another node leads; EHOSTUNREACH: no leader.
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - node
            - timeout-ms
        reply:
          attributes:
            - group
            - result
    -
      name: member-change
      doc: >-
        Change the configuration of GROUP: MEMBER_OP, NODE, and for ADD the
        ADDRESS, for REPLACE the OTHER node that takes NODE's place; takes
        FORCE and TIMEOUT_MS. Queued, and answered by a MEMBER_CHANGE message
        with a RESULT when the change is complete; its SLOT is that of the new
        configuration. RESULT errors: EINVAL, EEXIST, ENOENT (NODE is no
        member), EKEYREJECTED (the id was used before), EAGAIN (it has not
        caught up), EPERM (a working majority would be lost: FORCE), EBUSY
        (another change is under way), ESTALE (another change came first),
        ETIMEDOUT (unknown), EHOSTUNREACH (NODE does not answer, or no quorum:
        nothing was changed).
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - node
            - address
            - timeout-ms
            - member-op
            - other
            - force
        reply:
          attributes:
            - group
            - result
    -
      name: member-get
      doc: >-
        Dump: the members of GROUP's configuration, one message each: GROUP,
        SLOT (of the configuration; 0: the first), and one PEER. EAGAIN: the
        group does not run (yet).
      attribute-set: paxos
      flags: [uns-admin-perm]
      dump:
        request:
          attributes:
            - group
        reply:
          attributes:
            - group
            - slot
            - peer
    -
      name: trim
      doc: >-
        Forget slots of GROUP through SLOT on this node, and free their room.
        Queued, and answered by a TRIM message with a RESULT whose SLOT is the
        trim point then. RESULT errors: ERANGE: SLOT is not chosen and durable
        here yet; ENOSPC: the journal is so full that a trim must free more
        than this one would; EUCLEAN: a record through SLOT is corrupt and was
        not repaired in time; the message names a later slot that works. Claims
        on this node do not restrict TRIM. With ALL the other nodes that are up
        are told to do the same, each when it has SLOT.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
            - slot
            - timeout-ms
            - all
            - generation
        reply:
          attributes:
            - group
            - result
    -
      name: snapshot-installed
      doc: >-
        The application has installed a snapshot of all through SLOT: learn on
        from there. Queued, and answered like TRIM. RESULT errors: ERANGE:
        nobody in contact knows so far; ESTALE: below every peer's trim point,
        RESULT SLOT is the oldest that serves; EHOSTUNREACH: no peer answers.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
            - slot
            - timeout-ms
            - generation
        reply:
          attributes:
            - group
            - result
    -
      name: event
      doc: >-
        Multicast to "events" when something happened to a group: GROUP,
        EVENT. Events of a group are counted; who finds a gap, or gets ENOBUFS
        from its socket, has missed some: STATUS says how things stand.
      attribute-set: paxos
      mcgrp: events
      event:
        attributes:
          - group
          - event
    -
      name: stats
      doc: >-
        Answers with what GROUP has counted: GROUP, NODE, STATS; with RESET it
        is counted from 0 again, for everybody who asks, from just what was
        answered (what could not be sent was not reset; a client that dies
        before it reads has). As a dump, of each group; that takes no RESET.
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - reset
        reply:
          attributes:
            - group
            - node
            - stats
      dump:
        reply:
          attributes:
            - group
            - node
            - stats
    -
      name: key-add
      doc: >-
        Have GROUP take what is sealed with KEY, too; or with INSECURE, what is
        not sealed. This and the next two answer with a message of theirs:
        GROUP, KEY_ID; and what is so already is no error. ENOSPC: there are
        two keys
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - insecure
            - key
        reply:
          attributes:
            - group
            - key-id
    -
      name: key-use
      doc: >-
        Have GROUP seal with the key KEY_ID, which it takes. ENOENT: it does
        not; EBUSY: a member in contact does not (FORCE)
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - force
            - key-id
        reply:
          attributes:
            - group
            - key-id
    -
      name: key-drop
      doc: >-
        Have GROUP forget the key KEY_ID. ENOENT: it is not there; EINVAL:
        this node seals with it; EBUSY: a member in contact does (FORCE)
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - force
            - key-id
        reply:
          attributes:
            - group
            - key-id
    -
      name: claim-set
      doc: >-
        Create or move the claim named CLAIM on this node's log of GROUP:
        automatic trimming (RETAIN, or a TRIM with ALL on another node) keeps
        every slot after SLOT. Takes TIMEOUT_MS. Queued, and answered with a
        RESULT once the claim is durable. RESULT SLOT is the trim point; if it
        is above SLOT, the slots between them were already trimmed. RESULT
        errors: ENOSPC: there are PAXOS_CLAIMS_MAX claims.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
            - claim
            - slot
            - timeout-ms
            - generation
        reply:
          attributes:
            - group
            - result
    -
      name: claim-del
      doc: >-
        Remove the claim named CLAIM. Queued, and answered like CLAIM_SET.
        RESULT errors: ENOENT: no such claim.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
            - claim
            - timeout-ms
        reply:
          attributes:
            - group
            - result
    -
      name: finalize
      doc: >-
        Raise the log format of GROUP to the newest that this module supports;
        older modules cannot run the group afterwards. Takes TIMEOUT_MS.
        Queued, and answered with a RESULT once the format is in effect on this
        node; it is not an error if it already was. RESULT errors:
        EPROTONOSUPPORT: a member runs an older module; EHOSTUNREACH: a member
        is unreachable; ETIMEDOUT: the outcome is unknown.
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - timeout-ms
        reply:
          attributes:
            - group
            - result
    -
      name: group-set
      doc: >-
        Change settings of the running GROUP: RETAIN (0 disables it) and
        PRIORITY. Answers with GROUP_SET: GROUP.
      attribute-set: paxos
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group
            - retain
            - priority
        reply:
          attributes:
            - group
    -
      name: channel-open
      doc: >-
        Make this socket the receiver of CHANNEL of GROUP on this node, until
        the socket is closed or the group stops. Only acknowledged; repeating
        it is not an error. EADDRINUSE: another socket has the channel; ENOSPC:
        PAXOS_CHANNELS_MAX channels are open.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
            - channel
    -
      name: channel-send
      doc: >-
        Send DATA to CHANNEL of GROUP on member NODE, over the group's socket
        and with its key. Nothing is written to the journal. Delivery is best
        effort, and protocol traffic has priority. There is no reply, and the
        channel need not be open here. ENOBUFS: the queue is full, try again
        later; EMSGSIZE: DATA is longer than PAXOS_VALUE_MAX; EINVAL: DATA is
        empty, or NODE is this node; ENXIO: NODE is not a member; EHOSTUNREACH:
        NODE is not in contact, or the group is not running; EPROTONOSUPPORT:
        NODE runs a module without channels.
      attribute-set: paxos
      do:
        request:
          attributes:
            - group
            - node
            - channel
            - data
    -
      name: channel-message
      doc: >-
        Sent to the socket that opened CHANNEL, with sequence number 0: GROUP,
        CHANNEL, NODE (the sender) and DATA. It is dropped if no socket has the
        channel, or if the socket's receive buffer is full; the socket then
        reports ENOBUFS unless it has NETLINK_NO_ENOBUFS.
      attribute-set: paxos
      event:
        attributes:
          - group
          - channel
          - node
          - data

mcast-groups:
  list:
    -
      name: learned
      c-define-name: paxos-mcgrp-learned-name
    -
      name: events
      c-define-name: paxos-mcgrp-events-name
      flags: [uns-admin-perm]
