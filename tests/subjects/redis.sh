# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The Redis module.  Tests of the newest Redis and Valkey are skipped without micromamba.

part check kernel 27 docs "Redis on the kernel's log keeps its data through trims and lost disks." \
	redis_selftests full 1800 redis --virtual-time
# The longest tests come first.
part ci fake-log 100 docs "Three servers on a fake log behave as one." \
	tests/redis/run clocks lifetimes transfers identity failover \
	admin backups outages cases countdown pipelines divergence convert expiry refusals reports \
	demand subscribers states differential rules restarts verdicts versions watch blocking \
	batches caching permissions skew switch
part release fake-log-long 60 docs "Scripts, migrations and some of Redis's own suite on the fake log." \
	tests/redis/run "suite --quick" scripts migration
part release recovery 100 - "Redis keeps its data through retain, salvage and restores." \
	redis_selftests full 1800 redis-recovery --virtual-time
part release health 110 - "PAXOS.HEALTH, Sentinel discovery and paxosctl agree through faults." \
	redis_selftests full 1800 redis-health --virtual-time
part release defaults 85 - "A link failure repeats no write, no second port opens, and a lone server expires keys." \
	redis_selftests full 1800 "redis-defaults redis-lone" --virtual-time --file /usr/sbin/nft:/bin/nft \
	--file userspace/redis/paxos.conf:/ --file userspace/redis/build/wrongclock.so:/
part release libraries 300 - "Client libraries with their default settings repeat no write in an outage." \
	redis_libraries
part release faults 250 - "Redis under load, with a journal that fills, a partition and kills." \
	redis_selftests "$(sized full long)" 7200 "redis-faults teardown"
part release powercuts 360 - "Power cuts, and a restore after the loss of all disks." redis_power_cuts
part release containment 400 - "Harmful requests, wrong clocks, repairs, and switches to the newest servers." \
	redis_containment
part release transfer 450 history "Failover, catching up, snapshot transfers, and an upgrade." \
	redis_transfers
part release servers 200 history,root "The fake log's tests on each supported server, and an upgrade." \
	redis_servers
part release differential 100 - "Generated commands on Redis 7.0 and the newest Redis." generated_commands
part release suite 350 - "The upstream suite of Debian 12's Redis." tests/redis/suite --jobs 3
part release trixie-suites 800 root "The upstream suites of Debian 13's Redis and Valkey." \
	each "redis-trixie valkey-trixie" tests/redis/suite --jobs 3 --server
part release redis-py 100 docs,root "The suite of redis-py; skipped if the mirror lacks its source." \
	tests/redis/run redis-py
part release clients 650 - "Client libraries, HAProxy and job queues, from Debian and npm, survive faults." \
	redis_clients
part release sidekiq 200 - "Sidekiq survives a kill on the kernel's log." \
	with_module stock tests/redis/applications sidekiq
part release scale 100 - "The costs of TTLs and of blocked clients, and import and export." redis_scale
part bench throughput 1000 - "Throughput, and the cost of divergence checks." redis_throughput

redis_selftests() { # scale, timeout, selftest files, guest's options...
	# shellcheck disable=SC2046 # several words
	selftests stock "$@" $(tests/redis/guest/redis-files)
}

# REDIS_PY may name a directory with a newer redis-py.
redis_libraries() {
	local package work=$PWD/userspace/redis/build/libraries
	package=${REDIS_PY:-$(tests/redis/lib/server.sh redis-py-newest)} ||
		{ [ $? = 77 ] && echo "ok - redis-py # SKIP it cannot be installed on this machine"; return; }
	rm -rf "$work"
	# shellcheck disable=SC2046 # several words
	redis_selftests full 1800 redis-libraries --virtual-time $(tests/redis/guest/library-files "$work" "$package")
}

redis_throughput() { tests/redis/system/speed && tests/redis/system/speed --checks; }

redis_scale() {
	tests/redis/run "migration --scale $(sized 200000 1000000)" crowd &&
		tests/redis/run "costs 500000 $(sized 3 5)"
}

redis_power_cuts() {
	with_module stock tests/redis/system/powercuts "$(sized 3 50)" &&
		with_module stock tests/redis/system/restore
}

redis_program() { # a server that lib/server.sh provides
	local directory
	directory=$(tests/redis/lib/server.sh "$1") && echo "$directory/src/${1%-*}-server"
}

# if_installable SERVER COMMAND...: run the command with the server's program as its last argument.
if_installable() {
	local program
	if program=$(redis_program "$1"); then
		"${@:2}" "$program"
	else
		[ $? = 77 ] && echo "ok - $1 # SKIP it cannot be installed on this machine"
	fi
}

bullmq_switches_to() { tests/redis/run "applications bullmq --switch $1"; } # program

# The failover times are wall-clock times, so other parts must not delay that test.
redis_clients() {
	local status=0
	nice -n -10 tests/redis/run "failover --lab" || status=1
	tests/redis/run applications "pipelines --long" || status=1
	if_installable redis-newest bullmq_switches_to || status=1
	if_installable valkey-newest bullmq_switches_to && return $status
}

# A step has more than two commands on average, so LONG=1 runs a million on each server.
differential_on() { # [program]
	local runs
	mapfile -t runs < <(seq -f "differential %g 10000" 101 "$(sized 101 148)")
	env ${1:+"REDIS_SERVER=$1"} tests/redis/run "${runs[@]}"
}

generated_commands() { differential_on "" && if_installable redis-newest differential_on; }

redis_transfers() {
	local conf tools key=userspace/redis/build/tls.pem
	conf=$(tests/redis/lib/server.sh conf) && tools=$(tests/lab/released "$(previous_release)" tools) &&
		openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout $key -out $key \
			2>/dev/null && chmod a+r $key || return
	redis_selftests full 7200 "redis-failover redis-lag redis-upgrade redis-transfer" --virtual-time \
		--file $key:/ --file "$conf/redis.conf:/" --file userspace/redis/paxos.conf:/ \
		--file "$tools/redis/paxos.so:/released/"
}

# The newest servers find their libraries by their own path.
redis_containment() {
	local product directory files=()
	for product in redis valkey; do
		if directory=$(tests/redis/lib/server.sh $product-newest); then
			files+=(--file "$directory/conda/bin/$product-server:/$product/bin/redis-server"
				--file "$directory/conda/lib/libssl.so.3:/$product/lib/"
				--file "$directory/conda/lib/libcrypto.so.3:/$product/lib/")
		else
			[ $? = 77 ] || return
		fi
	done
	redis_selftests lab 3600 "redis-containment redis-switch redis-time" --virtual-time \
		--file userspace/redis/build/wrongclock.so:/ "${files[@]}"
}

redis_tests_of() { # server, program
	local seed tests=(admin verdicts backups)
	case $1 in
	*-newest) tests+=(scripts cases pipelines versions restarts states batches caching permissions skew) ;;&
	redis-*) tests+=(fields) ;;&
	redis-trixie) tests+=("clocks --fields") ;;
	esac
	for seed in $(sized 2 "2 3"); do
		tests+=("differential $seed $(sized 2000 5000)")
	done
	echo "# $1"
	REDIS_SERVER=$2 tests/redis/run "${tests[@]}" &&
		NEWER_SERVER=$2 tests/redis/run "verdicts --mixed $2" switch
}

redis_servers() {
	local server early late newer status=0
	if early=$(redis_program redis-7.2.4) && late=$(redis_program redis-7.2.11); then
		tests/redis/run "patches $early $late" || status=1
	else
		[ $? = 77 ] && echo "ok - redis-7.2 # SKIP it cannot be installed on this machine" || status=1
	fi
	for server in redis-trixie valkey-trixie redis-newest valkey-newest; do
		if_installable $server redis_tests_of $server || status=1
	done
	newer=$(redis_program redis-trixie) &&
		NEWER_SERVER=$newer tests/redis/run transfers upgrade \
			"verdicts --locale" "differential "{2,3}" $(sized 2000 5000)" && return $status
}
