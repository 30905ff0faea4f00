# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Callers, strangers and a member who say anything, and disks that hold anything, on a kernel that
# looks for what it does to it: nothing may crash, leak or hang.  seed=N draws others; messages=N,
# datagrams=N and starts=N say how many.

# The debug kernel takes 1 to 2 ms for each, and 140 for a start: three hours for all of `long`.
case $size in
small | full) many=2000 each=2000 disks=30 ;;
lab) many=10000 each=10000 disks=200 ;;
long) many=1000000 each=50000 disks=50000 ;;
esac
# Timing decides which requests succeed.  Among 2,000, several commands succeed once or never.
requests=$((each > 10000 ? each : 10000))
messages=${messages:-$((many > requests ? many : requests))}
datagrams=${datagrams:-$many}
starts=${starts:-$disks}
seed=${seed:-1}
timing="--heartbeat 300 --election 4000"

# rounds TOTAL NAME COMMAND...: with a seed and a number, until so many are done.
rounds() {
	local total=$1 name=$2 from
	shift 2
	for ((from = 0; from < total; from += each)); do
		ok "$name, $each with seed $seed" "$@" $seed $each
		seed=$((seed + 1))
	done
}

# ---- netlink ----

# A namespace of their own, with a loopback and no way out.
alone=9

callers_begin() { ip netns add n$alone && at $alone ip link set lo up && : >/tmp/asked; }

callers_ask() { # seed number
	paxosctl format "$(disk_of 1)" --cluster new --node 1 --voters 1 --force >/dev/null &&
		at $alone ./callers "$(disk_of 1)" "$1" "$2" >>/tmp/asked || return
	# What is left of them goes away as anything else does.
	for group in $(px $alone -b group list | cut -d' ' -f1); do
		px $alone -t 60 group del "$group" >/dev/null || return
	done
}

# Else they would not have come far.  Three commands are what the kernel says, not they: EOPNOTSUPP.
# And two are about peers, which have to be members first: among few messages none may be.
# CHANNEL_SEND (28) needs a peer in contact, and these callers have none.
each_was_accepted() {
	local spared=0
	thorough || spared=2
	awk -v spared=$spared '{ asked[$1] += $2; accepted[$1] += $3; error[$1] = $4 }
		END { for (i in asked) { print i, asked[i], accepted[i], error[i]
				none += asked[i] >= 50 && !accepted[i] && error[i] != "EOPNOTSUPP" &&
					i != 28 }
			exit none > spared }' /tmp/asked
}

# ---- disks ----

# In memory, and as small as may be: an emulated disk takes as long as the start on it.
changed=/dev/ram0

# Of a node that has had values of all sizes, and a trim.
a_used_disk() {
	local bytes
	modprobe brd rd_nr=1 rd_size=16400 || return
	paxosctl format $changed --cluster new --node 1 --voters 1 --force >/dev/null &&
		px $alone group add kv --device $changed --listen 127.0.0.1:7400 --insecure $timing &&
		px $alone -t 60 wait kv leader || return
	lines_of "a value that comes before the trim" 40 | px $alone -t 60 propose kv --lines >/dev/null &&
		px $alone -t 60 trim kv 20 >/dev/null || return
	for bytes in 1 300 5000 32768; do
		head -c $bytes /dev/zero | px $alone -t 60 propose kv - >/dev/null || return
	done
	lines_of "a value that comes after it" 20 | px $alone -t 60 propose kv --lines >/dev/null &&
		px $alone group del kv
}

start_on_it() { at $alone ./starts $changed "$1" "$2" >>/tmp/started; }

each_came() { # of the outcomes
	local outcome
	sort /tmp/started | awk '{ came[$1] += $2 } END { for (i in came) print "# of the starts", came[i], i }' |
		tee -a /tmp/tally
	for outcome in ok forgotten refused; do grep -q "^$outcome " /tmp/started || return; done
}

# ---- datagrams ----

# They are for nodes 1 and 2: node 3 has to be there once, and then its host is another's.
victims() {
	px 1 status kv >/dev/null 2>&1 ||
		{ format_disks 3 && start_cluster 3 && px 1 propose kv "before" >/dev/null && stop_node 3; }
}

received() { echo $(($(count_of 1 received) + $(count_of 2 received))); }

# lies KIND KEY SEED NUMBER: and they must have come.
lies() {
	local before after
	before=$(received) || return
	at 3 ./liar "$1" "$2" "$(field 1 cluster)" "$3" "$4" || return
	after=$(received) || return
	echo "# of $4 datagrams of a $1 $((after - before)) were received" >>/tmp/tally
	[ $((after - before)) -ge $(($4 * 9 / 10)) ]
}

strangers_lie() { lies stranger "$key_id" "$@" && px 1 -t 60 propose kv "as if nothing was" >/dev/null; }

# What a member says may be believed, and then nothing is chosen any more; but it can be stopped.
member_lies() {
	victims && lies member "$key" "$@" && stop_node 1 && stop_node 2
}

network_up 3
: >/tmp/tally
ok "callers have a place of their own" callers_begin
each=$requests rounds "$messages" "netlink messages, nearly right or not" callers_ask
ok "each command that was asked for often was accepted, too" each_was_accepted
if [ $starts -gt 0 ]; then
	ok "a node whose disk will hold anything" a_used_disk
	: >/tmp/started
	each=$((starts < 1000 ? starts : 1000)) rounds $starts "starts on changed disks" start_on_it
	ok "some were harmless, some found out, some refused" each_came
	rmmod brd
fi
if [ $datagrams -gt 0 ]; then
	paxosctl genkey >/tmp/a.key
	base64 -d /tmp/a.key >/tmp/a.raw
	security="--key-file /tmp/a.key"
	ok "two who have a key" victims
	key_id=$(field 1 key)
	rounds $datagrams "datagrams of a stranger" strangers_lie
	key=/tmp/a.raw
	rounds $datagrams "datagrams of a member who has the key, too" member_lies
	security=--insecure
	key=none
	! thorough || rounds "$each" "of one without, where there is none" member_lies
	security=$default_security
fi
cat /tmp/tally
ip netns del n$alone
ok "the kernel complained of none" no_warning
