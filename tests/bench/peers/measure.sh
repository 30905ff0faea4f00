# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# canonical/raft, etcd and NATS, inside the guest.  Node N keeps its files in /data/N.

etcd_storage=tmpfs
etcd_timing=

mount_ext4() { # device directory
	/bench/mke2fs -q -F -t ext4 -b 4096 -E nodiscard,lazy_journal_init=1 "$1" >&2 &&
		mount -t ext4 -o noinit_itable "$1" "$2"
}

mount_xfs() { mkfs.xfs -q -f -K "$1" >&2 && mount -t xfs "$1" "$2"; } # device directory

mount_data() { # tmpfs|ext4|xfs
	local i
	for i in 1 2 3; do
		mkdir -p "/data/$i"
		if [ "$1" = tmpfs ]; then
			mount -t tmpfs data "/data/$i"
		else
			"mount_$1" "$(disk_of $i)" "/data/$i"
		fi || return
	done
}

unmount_data() { umount /data/1 /data/2 /data/3; }

raft() { # entries in a call, calls, [bytes]
	local followers=() i
	mount_data tmpfs
	for i in 2 3; do
		# Not through at(), because $! would be a shell.
		nsenter --net="/run/netns/n$i" /bench/raft "$i" "/data/$i" &
		followers+=($!)
	done
	at 1 /bench/raft 1 /data/1 "$1" "$2" "${3:-64}" | record "depth $1"
	kill "${followers[@]}"
	wait "${followers[@]}" 2>/dev/null || true
	unmount_data
}

etcd_call() { # node, service and method, JSON
	at "$1" wget -q -O - --post-data "$3" "http://10.1.0.$1:2379/v3/$2"
}

etcd_status() { etcd_call "$1" maintenance/status '{}' 2>/dev/null; }

# Peer TLS, and by default etcd's own timeouts.  The client's connection is local, and not encrypted.
spawn_etcd() { # node
	local peer=https://10.1.0.$1:2380 client=http://10.1.0.$1:2379
	# shellcheck disable=SC2086 # several words
	nsenter --net="/run/netns/n$1" /bench/etcd --name "n$1" --data-dir "/data/$1/etcd" \
		--log-level error --peer-auto-tls $etcd_timing \
		--listen-client-urls "$client" --advertise-client-urls "$client" \
		--listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster \
		n1=https://10.1.0.1:2380,n2=https://10.1.0.2:2380,n3=https://10.1.0.3:2380 \
		>"/tmp/etcd$1.log" 2>&1 &
	echo $! >"/tmp/etcd$1.pid"
	disown
}

await_etcd() { comes_true 60 etcd_status "$1" >&2 || { cat "/tmp/etcd$1.log" >&2; false; }; }

start_etcd() {
	local i
	for i in 1 2 3; do spawn_etcd $i; done
	for i in 1 2 3; do await_etcd $i || return; done
}

etcd_up() { spawn_etcd "$1" && await_etcd "$1"; }

etcd_down() { # node [signal]; on SIGTERM a leader hands over first
	local pid
	read -r pid <"/tmp/etcd$1.pid"
	kill "-${2:-TERM}" "$pid"
	while [ -e "/proc/$pid/exe" ]; do sleep 0.02; done
}

# A node that was cut off may still believe that it leads, so ask the client's node.
etcd_leader() {
	local i id
	id=$(json_value leader "$(etcd_status "${follower:-1}")") || return
	for i in 1 2 3; do
		[ "$(etcd_id $i)" != "$id" ] || { echo $i; return; }
	done
	return 1
}

etcd_id() {
	[ -s "/tmp/etcd$1.id" ] || json_value member_id "$(etcd_status "$1")" >"/tmp/etcd$1.id"
	cat "/tmp/etcd$1.id"
}

etcd_transfer() {
	etcd_call "$1" maintenance/transfer-leadership "{\"targetID\":\"$(etcd_id "$2")\"}" >/dev/null
}

etcd_stop() {
	local i
	[ -e /tmp/etcd.storage ] || return 0
	for i in 1 2 3; do etcd_down $i KILL; done
	sleep 0.1
	unmount_data && rm /tmp/etcd.storage /tmp/etcd?.id
}

# Starting etcd is expensive, so consecutive scenarios share a cluster if they use the same storage.
etcd_begin() {
	local i
	[ "$(cat /tmp/etcd.storage 2>/dev/null)" != "$etcd_storage" ] || return 0
	etcd_stop && mount_data "$etcd_storage" && start_etcd || return
	for i in 1 2 3; do etcd_id $i >/dev/null; done
	echo "$etcd_storage" >/tmp/etcd.storage
}

# Leave no backlog to the next scenario.
etcd_end() { settle; }

# The anonymous memory of each node of a new cluster.  Its program text is not counted.
etcd_memory() {
	local i
	begin 0
	for i in 1 2 3; do generate $i -n 1 >/dev/null; done
	sleep 1
	for i in 1 2 3; do
		awk '$1 == "RssAnon:" { print "{\"kib\":" $2 "}" }' "/proc/$(cat /tmp/etcd$i.pid)/status"
	done | record idle
}

nats_servers=()

# The routes between the servers have TLS if it is "encrypted".  The client's connection never has.
nats_configuration() { # node, encrypted|plain
	local tls='tls { cert_file: /bench/nats.pem, key_file: /bench/nats.pem, ca_file: /bench/nats.pem }'
	[ "$2" = encrypted ] || tls=
	cat <<-EOF
		server_name: n$1
		listen: 127.0.0.1:4222
		jetstream { store_dir: /data/$1 }
		cluster {
			name: bench
			listen: 10.1.0.$1:6222
			routes: [nats://10.1.0.1:6222, nats://10.1.0.2:6222, nats://10.1.0.3:6222]
			$tls
		}
	EOF
}

create_stream() { at 1 /bench/publisher create && at 1 /bench/publisher settle >/tmp/nats.leader; }
nats_leader() { tr -dc 0-9 </tmp/nats.leader; }

# Start three servers with a new stream, whose leader becomes $leader.
start_nats() { # encrypted|plain, [file system]
	local i
	nodes=3
	# The guest's clock starts at a fixed date, before the certificate is valid.
	date -s "@$(stat -c %Y /bench/nats.pem)" >/dev/null
	mount_data "${2:-tmpfs}"
	for i in 1 2 3; do
		nats_configuration $i "$1" >/tmp/nats$i.conf
		nsenter --net=/run/netns/n$i /bench/nats-server -c /tmp/nats$i.conf >/tmp/nats$i.log 2>&1 &
		nats_servers+=($!)
	done
	comes_true 30 create_stream >&2 || { tail -n 3 /tmp/nats?.log >&2; false; }
	find_roles
}

nats_end() {
	kill -KILL "${nats_servers[@]}"
	wait "${nats_servers[@]}" 2>/dev/null || true
	nats_servers=()
	unmount_data
}
