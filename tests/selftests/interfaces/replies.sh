# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Whole netlink replies and events, and each refusal with its text, without the checks and defaults
# of paxosctl.  See programs/ask.c.  Groups a, b and c are the nodes 1 to 3 of one cluster,
# and d is a lone voter.

ask() { at 9 /selftests/ask; }

repeat() { # count format: prints it for each number from 1 on
	# shellcheck disable=SC2046,SC2059 # one word for each number
	printf "$2" $(seq "$1")
}

add='group_add group=x device=d device_fd=-1'
# This is checked last, so the other attributes were accepted.
accepted='EINVAL missing listen address'
slot_limit=$((1 << 62))

bad_groups() {
	ask <<-EOF
	group_add => EINVAL missing group name
	group_add group= => EINVAL group name must consist of ...
	group_add group=#32 => EINVAL group name is longer than 31 bytes
	group_add group=#31 device=d => EINVAL missing device path or file descriptor
	group_add group=x device_fd=-1 => EINVAL missing device path or file descriptor
	$add device= => EINVAL device path must be 1 to 255 bytes long
	$add device=#256 => EINVAL device path must be 1 to 255 bytes long
	$add device=#255 heartbeat_ms=10 election_ms=30 mode=2 learn=2 kernel=2 retain=0 => $accepted
	$add heartbeat_ms=10000 election_ms=120000 => $accepted
	$add heartbeat_ms=9 => EINVAL heartbeat is 9 ms: 10 to 10000 are allowed
	$add heartbeat_ms=10001 => EINVAL heartbeat is 10001 ms: ...
	$add election_ms=299 => EINVAL election timeout is 299 ms: 300 (3 heartbeats) to 120000 ...
	$add election_ms=120001 => EINVAL election timeout is 120001 ms: ...
	$add mode=0 kernel=1 => EINVAL unknown mode 0
	$add learn=3 => EINVAL unknown learning mode 3
	$add kernel=3 => EINVAL unknown kernel use 3
	$add role=9 => EINVAL role must be voter or learner
	$add node=0 => EINVAL node id must be between 1 and 65535
	$add exclusive retain=1 => EPERM retain is not permitted: ...
	$add key=#31 => EINVAL a key must be 32 bytes long, not 31
	$add listen=127.0.0.1:7400 next_key=#32 => EINVAL a next key requires a key ...
	$add listen=127.0.0.1:7400 key=#32 next_key=#32 insecure => EINVAL a next key requires ...
	$add listen=127.0.0.1:7400 exclusive => EINVAL no key: ...
	$add listen=127.0.0.1:7400 key=#32 next_key=#32 => EBADF ...
	EOF
}

format_four() {
	local options
	options="--cluster $(</proc/sys/kernel/random/uuid) --size 16M --force"
	ip netns add n9 && at 9 ip link set lo up && paxosctl -B - <<-EOF
	format $(disk_of 1) $options --node 1 --voters 1,2
	format $(disk_of 2) $options --node 2 --voters 1,2
	format $(disk_of 3) $options --node 3 --join
	format $(disk_of 4) $options --node 4 --voters 4
	EOF
}

add_node() { # group node
	echo "group_add group=$1 device=disk device_fd=$(disk_of "$2") listen=127.0.0.1:740$2 key=#32"
}

# The dump takes several datagrams, so the end of the replay can interrupt it.
many_peers() {
	ask <<-EOF && px 9 group del c
	$(add_node c 3) key=$(repeat 32 y%.0s)
	$(repeat 64 'peer_add group=c node=1%02d address=127.0.0.1:7409\n')
	peer_add group=c node=9 address=127.0.0.1:7409 => ENOSPC limit of 64 peer addresses reached; ...
	socket 1
	until dump peer_get group=c => $(repeat 64 "group=c peer{ node=1%02d address=* voter=0 $silent \
		member=0 $unheard given_address=* durable=0 } ") ok
	peer_del group=c node=101 => group=c node=101 ok
	EOF
}

silent='health=3 rtt_us=0 chosen=0'
unheard='full=0 can_vote=0 slow_disk=0 never_lead=0'
replay='replay{ batches=0 records=0 slots=0 bytes=0 time_us=* }'
settings='version=* log_format=* log_format_max=* heartbeat_ms=100 election_ms=1000'
report='report{ applied=1 ready digest_slot=2 digest=3 error=oops ago_ms=* unapplied=4 }'
histogram="sum_us=0 $(repeat 28 'bucket=0 %.0s')"
succeeded='group=? result{ cookie=0 error=0 slot=* ballot=* } ok'
stamp='sequence=* time_ns=[1-9]*'

lone_node() {
	ask <<-EOF
	$(add_node a 1) next_key=$(repeat 32 z%.0s) gid=7 gid_snapshots retain=9999 priority=5 \
		keep_copy=1 => group=a node=1 cluster=#16 ok
	event => group=a event{ type=3 $stamp state=2 state_was=1 reason=bootstrap: ... reason_code=1 }
	event => group=a event{ type=4 $stamp role=1 }
	dump group_get => group=a device=disk listen=127.0.0.1:7401 node=1 cluster=#16 ok
	until status group=a => group=a status{ node=1 cluster=#16 incarnation=1 role=1 state=2 \
		reason=bootstrap: ... 2 ballot=0 voters=2 voters_up=1 chosen=0 durable=0 delivered=0 \
		first=1 device=disk disk_size=16777216 disk_used=* listen=127.0.0.1:7401 \
		peer{ node=2 voter=1 $silent member=1 $unheard durable=0 } mode=1 learn=1 voter=1 $replay \
		state_ms=* room=1 gid=7 pending=0 retain=9999 gid_snapshots key=* other_key=* \
		reason_code=1 tolerance=$((2 ** 32 - 2)) safe_to_stop=0 can_vote=0 $settings priority=5 \
		pinned=0 slow_disk=0 never_lead=0 vmgenid=? stalled_ms=0 keep_copy=1 fullness=* \
		profiles=#44 governs=0 window=256 } ok
	stats group=a => group=a node=1 stats{ since_ms=* chosen=0 unknown=0 withdrawn=0 full=0 \
		stale=0 barriers=0 values=0 noops=0 configs=0 value_bytes=0 leaders=0 received=0 \
		malformed=0 foreign=0 no_memory=0 sent=0 unsent=0 writes=0 written_bytes=0 \
		commit{ $histogram } write{ $histogram } broken=0 no_key=0 replayed=0 } ok
	dump member_get group=a => group=a slot=0 peer{ node=1 address=127.0.0.1:7401 voter=1 ... \
		can_vote=0 reason_code=1 ... } group=a slot=0 peer{ node=2 ... } ok
	dump peer_get group=a => ok
	peer_add group=a node=3 address=127.0.0.1:7403 => EINVAL node 3 is not in the configuration of a
	EOF
}

bad_commands() {
	ask <<-EOF
	propose group=a => EINVAL the request contains no proposal
	propose group=a proposal{ cookie=1 } => EINVAL proposal has no value
	propose group=a proposal{ value=x timeout_ms=0 } => EINVAL timeout is 0 ms: 1 to 3600000 ...
	propose group=a proposal{ value=x ordered } => EINVAL an ordered proposal needs a client ...
	propose group=a proposal{ value=x client=1 } => EINVAL client and sequence must be given together
	propose group=a proposal{ value=x sequence=1 } => EINVAL client and sequence must be ...
	propose group=a proposal{ value=x client=0 sequence=1 } => EINVAL client ids and ... start at 1
	propose group=a proposal{ value=x client=1 sequence=0 } => EINVAL client ids and ... start at 1
	propose group=a stream=1 proposal{ value=x } => EINVAL each proposal of a stream needs ...
	propose group=a stream=1 proposal{ value=x client=1 sequence=1 } => EINVAL each proposal ...
	propose group=a proposal{ value=x after=$((2 ** 48 - 1)) } => ERANGE a condition can name at most ...
	propose group=a proposal{ value=x after=18446744073709551615 } => ERANGE a condition can name ...
	propose group=a proposal{ value=x client=1 sequence=1 ordered after=0 } => EINVAL an ordered ...
	propose group=a stream=1 proposal{ value=x sequence=1 after=0 } => EINVAL an ordered proposal ...
	barrier group=a timeout_ms=3600001 => EINVAL timeout is 3600001 ms: ...
	barrier group=a generation=0 => EIDRM the group was restarted; read its log again first
	dump learn group=a slot=0 => EINVAL slot numbers start at 1
	leader_transfer group=a => EINVAL missing node id
	member_change group=a node=3 => EINVAL missing membership operation
	member_change group=a node=3 member_op=9 => EINVAL unknown membership operation 9
	member_change group=a node=3 member_op=1 => EINVAL missing peer address
	member_change group=a node=1 member_op=1 => EINVAL node 1 is this node itself
	member_change group=a node=1 member_op=5 => EINVAL missing peer address
	member_change group=a node=2 member_op=4 other=2 => EINVAL node 2 cannot replace itself
	trim group=a => EINVAL missing slot
	snapshot_installed group=a slot=0 => EINVAL snapshot slot is out of range
	snapshot_installed group=a slot=$slot_limit => EINVAL snapshot slot is out of range
	claim_set group=a claim=x slot=$slot_limit => EINVAL claim slot is out of range
	claim_del group=a => EINVAL missing claim name
	claim_report group=a claim=redis => EINVAL missing report
	claim_report group=a claim=x report{ } => EINVAL only the claims libpaxos and redis have reports
	claim_report group=a claim=paxos_machine report{ } => EINVAL only the claims libpaxos and ...
	channel_send group=a channel=x node=2 => EINVAL message is 0 bytes; 1 to 32768 are allowed
	key_add group=a => EINVAL specify exactly one key: ...
	key_add group=a key=#32 insecure => EINVAL specify exactly one key: ...
	key_add group=a insecure => ENOSPC two keys are loaded, ???????? and ????????; ...
	key_use group=a => EINVAL missing key id
	group_del group=nope => ENOENT no group nope here: see paxosctl status
	dump stats reset => EINVAL a dump cannot reset statistics; name a group
	EOF
}

two_voters() {
	ask <<-EOF
	peer_add group=a node=2 address=127.0.0.1:7402 second_address=127.0.0.2:7402 \
		=> group=a node=2 address=127.0.0.1:7402 ok
	$(add_node b 2) never_lead=1
	peer_add group=b node=1 address=127.0.0.1:7401
	event => group=a event{ type=6 $stamp node=2 health=1 health_was=3 }
	event => group=a event{ type=4 $stamp role=3 role_was=? }
	event => group=a event{ type=5 $stamp node=1 ballot=* }
	propose group=a proposal{ cookie=7 value=#32768 timeout_ms=3600000 } \
		=> group=a result{ cookie=7 error=0 slot=[1-9]* ballot=[1-9]* } ok
	until dump learn group=a => group=a first=1 chosen=* generation=* ... \
		entry{ slot=* ballot=[1-9]* origin=1 type=2 value=#32768 } ... ok
	dump learn group=a count=1 => group=a first=1 chosen=* generation=* last_value=[1-9]* log_id=#16 \
		entry{ slot=1 ballot=* origin=1 type=1 } ok
	claim_set group=b claim=#31 slot=$((slot_limit - 1)) => $succeeded
	claim_report group=b claim=redis report{ applied=1 ready digest_slot=2 digest=3 error=oops unapplied=4 }
	until status group=a => ... role=3 state=3 leader=1 ballot=* ... peer{ node=2 \
		address=127.0.0.1:7402 voter=1 health=1 rtt_us=* chosen=* heard_ms=* disk=#16 member=1 \
		used=* full=0 key=* format=2 can_vote=1 version=* log_format_max=* window=* loss_ppm=* \
		retransmitted=* priority=0 slow_disk=? first_address=127.0.0.1:7402 \
		second_address=127.0.0.2:7402 first_up=1 second_up=0 never_lead=1 claims_ms=* trim=0 \
		claim{ name=x* slot=$((slot_limit - 1)) } unclaimed{ name=redis $report running=1 } \
		given_address=127.0.0.1:7402 mode=1 learn=1 disk_worked_ms=* durable=* } ... log_id=#16 ... ok
	until status group=b => ... peer{ node=1 ... key=* other_key=* ... priority=5 ... } ... \
		room=1 pending=0 key=* log_id=#16 claim{ name=x* slot=* } tolerance=0 ... never_lead=1 \
		vmgenid=? unclaimed{ name=redis $report running=1 } ... profiles=#88 governs=0 window=256 } ok
	group_set group=a never_lead=0 priority=6 keep_copy=0 retain=0 => group=a ok
	status group=a => ... pending=* gid_snapshots ... priority=6 ... keep_copy=0 ...
	EOF
}

batch() { repeat "$1" "proposal{ value=x cookie=%d ${2-} } "; } # count [attributes]
results_of() { repeat "$1" "result{ cookie=%d $2 } "; } # count pattern
chosen_result='error=0 slot=[1-9]* ballot=[1-9]*'

# MEMBER_CHANGE succeeds in third_node, and GROUP_DEL is in deletions.
queued_commands() {
	ask <<-EOF
	barrier group=a => ${succeeded% \} ok} last_value=[1-9]* } ok
	leader_transfer group=a node=1 => $succeeded
	trim group=a slot=1 => $succeeded
	snapshot_installed group=a slot=1 => $succeeded
	claim_set group=a claim=x slot=1 => $succeeded
	claim_del group=a claim=x => $succeeded
	finalize group=a => $succeeded
	claim_del group=a claim=x => group=a result{ cookie=0 error=2 message=no such claim: x } ok
	member_change group=a member_op=3 node=9 => group=a result{ cookie=0 error=2 message=no ... } ok
	post barrier group=a
	message => ${succeeded% \} ok} last_value=[1-9]* }
	nothing
	EOF
}

# With a peer, the long round trips of a busy emulator could make this batch widen the log.
largest_batch() {
	ask <<-EOF
	$(add_node d 4)
	until status group=d => ... role=3 state=3 ...
	send propose group=d $(batch 256)
	message => group=d $(results_of 256 "$chosen_result")
	message => ok
	EOF
}

old_snapshot() {
	ask <<-EOF
	trim group=d slot=9 => $succeeded
	until snapshot_installed group=d slot=8 => group=d result{ cookie=0 error=116 slot=9 \
		message=trimmed at every peer: install a snapshot of slot 9 or later } ok
	EOF
}

silent_deletion() {
	ask <<-EOF
	post group_del group=d
	message => group=d
	nothing
	EOF
}

# The letters x and y differ in one bit.  The checksum is the example in paxos(4).
verdicts() {
	local slot first='client=2 sequence=1 ordered' last='client=2 sequence=10 ordered'
	slot=$(px 9 -b propose a x) && ask <<-EOF
	propose group=b proposal{ value=x after=0 } => group=b result{ cookie=0 error=57 slot=$slot \
		message=not appended: the last value is in slot $slot } ok
	propose group=b proposal{ value=x after=$((2 ** 48 - 2)) } => ... error=57 slot=$slot ...
	propose group=b proposal{ value=x after=$((2 ** 48 - 2)) client=2 sequence=1 } \
		=> group=b result{ cookie=0 error=116 slot=$slot message=the condition failed, but ... } ok
	propose group=b proposal{ value=x after=$slot } proposal{ value=y after=$slot } \
		=> group=b result{ cookie=0 $chosen_result } result{ cookie=0 error=57 ... } ok
	propose group=a $(repeat 10 'proposal{ value=x client=2 sequence=%d ordered } ')
	propose group=a proposal{ value=x $first } => ... error=114 ... sequence=10 \
		checksum=12128290643315302072 } ok
	propose group=a proposal{ value=y $first } => group=a result{ cookie=0 error=17 slot=0 \
		message=the client has used sequence 1 for another value } ok
	propose group=a proposal{ value=y $last } => ... error=17 slot=[1-9]* ...
	propose group=a proposal{ value=x $last } => ... error=0 slot=[1-9]* ballot=0 } ok
	EOF
}

# A large reply fits only into an empty socket, and then nothing else does.
# Without NLM_F_ACK, a message has at most 64 results.
# The last socket has no space for a reply whose acknowledgment is built; slabs.sh finds a leak.
full_socket() {
	ask <<-EOF
	socket 1 small
	send propose group=a $(batch 100)
	overrun
	send propose group=a $(batch 9)
	again
	post propose group=a $(batch 1)
	post propose group=a $(batch 2)
	post propose group=a $(batch 65)
	socket 0
	until status group=a => ... pending=0 ...
	barrier group=a
	socket 1
	message => group=a $(results_of 100 "$chosen_result")
	nothing
	kept => ok
	kept => group=a $(results_of 9 "$chosen_result")
	kept => ok
	kept => group=a $(results_of 9 "$chosen_result")
	kept => ok
	kept => group=a $(results_of 1 "$chosen_result")
	kept => group=a $(results_of 2 "$chosen_result")
	kept => group=a $(results_of 64 "$chosen_result")
	kept => group=a result{ cookie=65 $chosen_result }
	post results
	nothing
	socket 2 small
	send propose group=a $(batch 100)
	overrun
	close
	socket 3 small
	post propose group=a $(batch 60)
	send propose group=a $(batch 1)
	overrun
	socket 0
	until status group=a => ... pending=0 ...
	socket 3
	close
	socket 4 small
	send propose group=a $(batch 100)
	overrun
	send propose group=a proposal{ cookie=1 }
	post barrier group=a generation=0
	message => group=a $(results_of 100 "$chosen_result")
	nothing
	kept => ok
	kept => EINVAL proposal has no value
	kept => EIDRM the group was restarted; read its log again first
	post results
	nothing
	EOF
}

# raw-log.md promises this number to clients that cannot send RESULTS.
default_socket() {
	local count=128
	ask <<-EOF
	socket 1
	$(repeat $count 'send propose group=a proposal{ value=x cookie=%d }\n')
	socket 0
	until status group=a => ... pending=0 ...
	barrier group=a
	socket 1
	$(repeat $count "message => group=a result{ cookie=%d $chosen_result }\nmessage => ok\n")
	EOF
}

# Node 3 is stopped during its removal.  If it learned of that, it might send nothing to refuse.
third_node() {
	ask <<-EOF || return
	$(add_node c 3)
	peer_add group=c node=1 address=127.0.0.1:7401
	member_change group=a member_op=1 node=3 address=127.0.0.1:7403 timeout_ms=3600000 \
		=> $succeeded
	event => group=a event{ type=7 $stamp node=3 member=1 voter=0 slot=[1-9]* }
	event => group=a event{ type=8 $stamp slot=[1-9]* }
	until status group=c => ... role=4 state=3 ... given_address=127.0.0.1:7401 \
		recorded_address=127.0.0.1:7401 recorded_up=? ...
	group_del group=c
	member_change group=a member_op=3 node=3 timeout_ms=3600000 => $succeeded
	EOF
	ask <<-EOF
	$(add_node c 3)
	peer_add group=c node=1 address=127.0.0.1:7401
	event => group=a event{ type=10 $stamp node=3 why=that id was removed }
	until status group=a => ... stray{ kind=3 count=[1-9]* ago_ms=* address=127.0.0.1:7403 node=3 \
		why=that id was removed refusal=* } ...
	peer_add group=a node=3 address=127.0.0.1:7403 => EKEYREJECTED node 3 was removed from a permanently
	key_add group=c insecure => group=c key_id=0 ok
	key_use group=c key_id=0 force => group=c key_id=0 ok
	peer_add group=c node=4 address=127.0.0.1:7402
	until status group=b => ... stray{ kind=8 count=* ago_ms=* address=127.0.0.1:7403 ... key=0 } ...
	EOF
}

# The event comes just before the reply.  The pause of "nothing" lets the reply find the socket full.
deletions() {
	ask <<-EOF
	socket 1 small
	send propose group=a $(batch 100)
	overrun
	send group_del group=c
	event => group=c event{ type=2 $stamp node=3 }
	socket 0
	nothing
	socket 1
	kept => group=a result{ ... }
	kept => ok
	kept => group=c
	kept => ok
	socket 0
	group_del group=b => group=b ok
	EOF
}

withdrawn='error=113 message=no quorum: the value was never sent and is withdrawn'
stopped='error=108 message=the group was stopped on this node: the value may still be chosen'

# Nothing succeeds without node 2, so the timeouts determine the order of the results.
late_results() {
	ask <<-EOF
	until status group=a => ... role=1 state=6 ...
	send propose group=a proposal{ value=x cookie=1 timeout_ms=1000 } \
		proposal{ value=x cookie=2 timeout_ms=1 client=1 sequence=1 }
	post propose group=a proposal{ value=x cookie=3 timeout_ms=500 } \
		proposal{ value=x cookie=4 timeout_ms=1 }
	message => group=a result{ cookie=4 $withdrawn }
	message => group=a result{ cookie=3 $withdrawn }
	message => group=a result{ cookie=1 $withdrawn } \
		result{ cookie=2 error=110 message=timed out: the value may still be chosen }
	message => ok
	post propose group=a proposal{ value=x cookie=5 timeout_ms=100 }
	send propose group=a proposal{ value=x cookie=6 timeout_ms=100 }
	message => group=a result{ cookie=5 $withdrawn }
	message => group=a result{ cookie=6 $withdrawn }
	message => ok
	send propose group=a proposal{ value=x timeout_ms=3600000 } proposal{ value=x timeout_ms=1 }
	send propose group=a proposal{ value=x timeout_ms=1 } proposal{ value=x timeout_ms=3600000 }
	until status group=a => ... pending=2 ...
	nothing
	close
	socket 1
	until status group=a => ... pending=0 ...
	EOF
}

# Without NLM_F_ACK, the results of socket 1 take several messages.
full_queues() {
	local values
	values=$(batch 256 timeout_ms=3600000)
	ask <<-EOF
	socket 1
	post propose group=a $(batch 256 timeout_ms=1)
	results 256 => cookie=[1-9]* $withdrawn
	propose group=a $values proposal{ value=x } => ENOBUFS more than 256 proposals in one request; ...
	send propose group=a $values
	barrier group=a => ENOBUFS this socket has 256 requests in flight; the limit is 256
	socket 2
	send barrier group=a timeout_ms=3600000
	propose group=a stream=1 proposal{ value=x sequence=1 } => EBUSY a new stream must wait ...
	socket 0
	status group=a => ... pending=257 ...
	group_del group=a => group=a ok
	socket 1
	message => group=a $(results_of 256 "$stopped")
	message => ok
	socket 2
	message => group=a result{ cookie=0 error=108 message=the group was stopped on this node }
	message => ok
	event => group=a event{ type=2 $stamp node=1 }
	EOF
}

ok "replies: format four disks" format_four
ok "replies: GROUP_ADD checks each attribute, up to its limits" bad_groups
ok "replies: the table of peers is bounded, and dumped whole" many_peers
ok "replies: the status, counters and events of a node that waits for another" lone_node
ok "replies: malformed commands are refused, and the text says why" bad_commands
ok "replies: a peer's status and reports, and the entries of the log" two_voters
ok "replies: a queued command is acknowledged after its only reply" queued_commands
ok "replies: that reply holds all results of the largest batch" largest_batch
ok "replies: the refusal of an old snapshot names the trim point" old_snapshot
ok "replies: a deletion without NLM_F_ACK has only its reply" silent_deletion
ok "replies: a failed condition, a retry with another value, and the stream checksum" verdicts
ok "replies: a full socket loses no acknowledgment, and none overtakes its results" full_socket
ok "replies: a default socket holds the replies to 128 acknowledged requests" default_socket
ok "replies: events and stray datagrams of a node that joins and is removed" third_node
ok "replies: a deletion is acknowledged after its reply, also on a full socket" deletions
ok "replies: an acknowledged batch waits for its last result, unless its socket closes" late_results
ok "replies: queues are bounded, and a deletion fails each request in them" full_queues
ip netns del n9
