# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Five hosts in one guest. Host N is a network and mount namespace with the address 10.0.0.N,
# a RAM disk at /dev/vdb, its own /etc/paxos and working directory under /hosts/N, and its own
# /srv and /var/lib/paxos on a shared ext4.

. /docs/applications.sh

hosts=(1 2 3 4 5)
holder=()		# by host: the process that keeps its namespaces alive

on() { # host command
	busybox nsenter -t "${holder[$1]}" -m -n -F \
		/bin/bash -o pipefail -c "cd /hosts/$1; $2"
}

on_each() { # "host..." command
	local host
	for host in $1; do
		on "$host" "$2" || return
	done
}

# Substitute: runs what paxos@GROUP.service would run, without the supervising process.
systemctl() {
	local group=kv
	[[ $* != *paxos@* ]] || group=${!#} group=${group#paxos@}
	case $* in
	"start paxos@$group" | "enable --now paxos@$group")
		paxosctl --idempotent up "$group" && start_application ;;
	"mask paxos@$group") ;;
	"stop paxos@$group")
		stop_application && paxosctl --idempotent down "$group" ;;
	"restart paxos@$group" | reboot)
		stop_application && paxosctl down "$group" && paxosctl up "$group" &&
			start_application ;;
	"start kv" | "stop kv") "$1_application" ;;
	"restart kv") stop_application && start_application ;;
	"reload paxos@$group")
		paxosctl up --reload "$group" ;;
	*)
		echo "no substitute for: systemctl $*" >&2
		false ;;
	esac >/dev/null
}

# Substitute: copies between the hosts' directories.
scp() {
	local word words=()
	for word; do
		[[ $word != host?:* ]] || word=/hosts/${word:4:1}/${word:6}
		words+=("$word")
	done
	cp "${words[@]}"
}

# Substitute: like sshd, gives the command a pipe as its input.
ssh() { # hostN command...
	cat | busybox nsenter -t "$(<"/hosts/${1#host}.pid")" -m -n -F /bin/bash -c "${*:2}"
}

# Substitutes: each host has its own copy of the example module.
insmod() { command insmod "/${1/#paxos_blocklist.ko/paxos_blocklis${PWD##*/}.ko}" "${@:2}"; }
rmmod() { command rmmod "${1/#paxos_blocklist/paxos_blocklis${PWD##*/}}"; }
export -f systemctl scp ssh insmod rmmod

hosts_up() {
	local i
	insmod /paxos.ko && insmod /paxos_lock.ko && mount -t cgroup2 cgroup2 /sys/fs/cgroup &&
		modprobe loop && modprobe brd rd_nr=6 rd_size=17408 &&
		ip link add br0 up type bridge && mkdir -p /etc/paxos && touch /dev/vdb || return
	scratch-ext4 /ext4 && mkdir -p /srv /var/lib/paxos || return
	for i in "${hosts[@]}"; do
		echo "10.0.0.$i host$i" >>/etc/hosts
		mkdir -p "/hosts/$i/etc/paxos" "/ext4/$i"/{srv,paxos}
		read -r "holder[i]" < <(unshare -m -n bash -c 'echo $$; exec sleep 10000d' 2>&-)
		echo "${holder[i]}" >"/hosts/$i.pid"
		ip link add "v$i" up master br0 type veth peer name eth0 netns "${holder[i]}" &&
			on "$i" "mount --bind etc/paxos /etc/paxos && mount --bind /ext4/$i/srv /srv &&
				mount --bind /ext4/$i/paxos /var/lib/paxos &&
				mount --bind /dev/ram$i /dev/vdb && ifconfig lo up &&
				ifconfig eth0 10.0.0.$i netmask 255.255.255.0" || return
	done
}

# The host's node stops, and its disk loses the superblocks at both ends.
lose_disk() { # host [group]
	on "$1" "systemctl stop paxos@${2:-kv} && dd if=/dev/zero of=/dev/vdb bs=64k count=1 &&
		dd if=/dev/zero of=/dev/vdb bs=64k count=1 seek=271"
}

# shellcheck disable=SC2120 # scenes.sh passes the argument
blank_hosts() { # [group]
	local i group=${1:-kv}
	for i in "${hosts[@]}"; do
		[ -e "/hosts/$i/etc/paxos/$group.conf" ] || continue
		lose_disk "$i" "$group" &&
			rm -rf "/hosts/$i"/etc/paxos/* "/ext4/$i"/{paxos/*,srv/data,srv/kv.img} || return
	done
}

propose_hello() { hello=$(on 1 'paxosctl -b propose kv hello'); }

create_group() {
	local create="paxosctl create kv 10.0.0.{1,2,3} --device /dev/vdb"
	[ "$application" != locks ] || create+=' --for locks'
	on 1 "$create" && on_each "2 3" "cp -p /hosts/1/etc/paxos/kv.key /etc/paxos && $create"
}

create_insecure_group() {
	on 1 'paxosctl config new /dev/vdb 10.0.0.{1,2,3} --insecure >/etc/paxos/kv.conf' &&
		on_each "2 3" 'cp -p /hosts/1/etc/paxos/kv.conf /etc/paxos' &&
		on_each "1 2 3" 'paxosctl init kv'
}

# Group kv on hosts 1 to 3.  Unless it is a lock group, it has the value "hello" in slot $hello.
new_group() { # [insecure]
	blank_hosts && "create${1:+_$1}_group" &&
		on_each "1 2 3" 'paxosctl wait kv ready' && fill_application &&
		{ [ "$application" = locks ] || propose_hello; }
}
