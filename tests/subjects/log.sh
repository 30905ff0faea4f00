# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The replicated log and its network, on the real module.

interface_files="config netlink replies gid examples unload"

part check cluster 95 - "Commits through a leader failure, restarts, packet loss and a partition." \
	checked_selftests FZP "$cluster_files teardown"
part ci selftests 123 - "Configuration files, netlink, permissions, hostile input and memory leaks." \
	checked_selftests FZPU "$interface_files hostile teardown"
part ci protocol 156 - "Modes, leader transfer, membership, trimming, deduplication and streams." \
	in_guest stock full 1500 \
	"modes transfer members full trim sessions streams retries conditions clients retain history window" \
	--virtual-time --file /sbin/mkfs.ext4:/bin/
part ci timing 190 - "Delays, priority, memory pressure, learners, callbacks, barriers, costs and fairness." \
	in_guest stock full 1500 "delay priority memory learner callbacks barrier reader costs fairness planned" --virtual-time
# These flood a node, occupy the CPU or need a virtio disk, so they cannot run in virtual time.
part ci realtime 96 - "Keys, flushes per commit, hibernation, and every reason for a stall." \
	selftests stock full 1500 "load keys flushes sleep why"
part ci recovery 100 - "Operator mistakes, claims, channels, health, hand-overs, routes and reports." \
	with_ethtool in_guest stock full 1500 \
	"recovery addresses claims channels health handover routes reports" --virtual-time
part release networks 70 - "Path MTUs, faulty offloads, host names and repeated commands." \
	in_guest stock full 1500 "mtu admin" --virtual-time --file /usr/sbin/nft:/bin/
part ci speed 40 - "A commit costs no more than the baseline allows." with_module stock tests/bench/run quick
part ci pyroute2 15 - "pyroute2 gets the results of proposals, batches and barriers." \
	with_module stock tests/acceptance/clients/run pyroute2
part release ynl 40 docs,+ynl "So do Linux's ynl, the guide's commands and the C client that ynl generates." \
	with_module stock tests/acceptance/clients/run ynl
part release cluster-long 300 - "The cluster tests and the interfaces with higher counts." \
	selftests stock "$(sized lab long)" "$(sized 2400 25000)" "$cluster_files $interface_files teardown"
part release selftests-long 380 - "Floods, tampering, terminal screens, 1,000 proposers and hostile input." \
	long_selftests
part release protocol-long 420 - "Bad links, MTUs, NAT, two networks, stale and hung disks, and salvage." \
	in_guest stock "$(sized lab long)" 2400 \
	"mtu modes full trim inspect rollback salvage stalls freezer strict admin links nat networks conditions retain history window" \
	--virtual-time --file={/usr/sbin/nft,/sbin/mkfs.ext4}:/bin/
part release clients 300 - "The example scripts after 20,000 client ids, and 256 producers at once." \
	in_guest stock lab 3000 "clients scripts" --virtual-time --memory 2048 \
	--file userspace/examples/scripts:/scripts --file={/sbin/mkfs.ext4,/usr/bin/{flock,stat}}:/bin/
part release stacks 60 - "Bonds, VLANs, VXLAN, extreme MTUs, a stateful firewall and fq." \
	server_stacks
part release reports 100 - "Members report their claims, and a tie-breaker trims by itself." report_tests
part release bounds 310 - "The limits on the memory and CPU time that local users can take." \
	in_guest stock lab 3600 bounds --virtual-time --memory 2048
part release fragmented 60 - "Groups work in fragmented memory." fragmented_on stock
part release steady 150 - "Under a sustainable load, no node lags and the leader stays." \
	in_guest stock "$(sized lab long)" 14400 steady --virtual-time
part release detours 500 - "Bad and saturated links cost little, and neither move the leader nor alarm." \
	in_guest stock lab 3600 "saturation detours" --virtual-time --append clearcpuid=erms
part release bystanders 200 - "Followers feed 24 learners, and a commit wakes no reader of another group." \
	in_guest stock lab 1800 "many-learners many-readers" --virtual-time --memory 3072 --append clearcpuid=erms
part release secrets 70 - "Values and keys do not leak to the network, to logs or into freed memory." \
	with_module stock tests/system/secrets
part release hibernation 200 - "Hibernation and suspend to RAM." with_module stock tests/system/hibernate
part bench peers 7200 - "Throughput, latency and failover beside etcd, canonical/raft and NATS." \
	tests/bench/run ${BASELINE:+--baseline "$BASELINE"}
part bench bench-hosts 300 root,+ssh "bench/hosts compares three guests with etcd over ssh." \
	with_module stock tests/bench/remote/test

# CI has no debug kernel.  This guest instead checks the slab caches that the module uses.
checked_selftests() { # flags of slub_debug, selftest files
	selftests stock full 1800 "$2 slabs" --cpus 2 \
		--append "slub_debug=$1,kmalloc-*,skbuff_*,bio*,UDP*,NETLINK,net_namespace"
}

fragmented_on() { in_guest "$1" full 600 fragmented --virtual-time --memory 512; } # kernel

with_ethtool() { # command that takes the guest's options...
	local ethtool
	ethtool=$(tests/lab/unpacked ethtool) && "$@" --file "$ethtool:/bin/"
}

server_stacks() {
	PAXOS_LAB_DRIVERS="bonding 8021q vxlan sch_fq nft_ct" with_ethtool in_guest stock full 900 \
		stacks --virtual-time --file={/usr/sbin/nft,"$(command -v genl)"}:/bin/
}

report_tests() { in_guest stock lab 900 reports --virtual-time && library_tests full 900 tiebreaker; }

long_selftests() {
	# shellcheck disable=SC2046 # several words
	selftests stock "$(sized lab long)" "$(sized 2400 25000)" \
		"load swarm follow bench keys screens hostile teardown" $(tests/selftests/screen-files)
}
