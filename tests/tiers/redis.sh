# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the Redis module.

add_tier ci redis 170 "Three Redis servers on a fake log behave as one, and pass a selection of
	Redis's own suite."
add_tier check redis-kernel 70 "Redis on the kernel's log keeps its data through trims and lost
	disks."
add_tier lab redis-recovery 140 "Redis keeps its data through retain, salvage and restores."
add_tier packages redis-suites 500 "The upstream suites of Debian 12's Redis, of Debian 13's
	Redis and Valkey, and of redis-py, which is skipped if the mirror lacks its source. Size: a
	selection for Debian 13; with LONG=1, all."
add_tier lab redis-containment 400 "On three Redis servers, and on two with a tie-breaker: harmful
	requests, restricted users, wrong clocks, repairs, and the switch to the newest Redis and
	Valkey, which is skipped without micromamba."
add_tier lab redis-transfer 340 "Redis hosts fail over, catch up on a saturated link, rejoin with
	TLS, and work with 0.1.0, 0.4.0 and the previous release."
add_tier packages redis-servers 200 "The fake log's tests and generated commands on each
	supported Redis and Valkey, and upgrades since 0.2.0. The newest servers are skipped
	without micromamba. Size: 2,000 commands; with LONG=1, 10,000."
add_tier lab redis-faults 250 "Redis under load, with a journal that fills, a partition and kills.
	Size: 9 kills; with LONG=1, 201."
add_tier lab redis-powercuts 360 "Redis under power cuts, and a restore after the loss of all disks.
	Size: 3 cuts; with LONG=1, 50."
add_tier none redis-scale 100 "The costs of TTLs and of blocked clients, and import and export. Size:
	200,000 keys; with LONG=1, a million."
add_tier lab redis-health 140 "PAXOS.HEALTH, Sentinel discovery and paxosctl agree in an election,
	under load, on a hung disk, and with stopped or crashing servers."
add_tier none redis-clients 650 "Five client libraries and HAProxy leave a failed host in time, and
	four job queues survive a kill, a partition and an upgrade. Installs them from Debian and
	npm."
add_tier none redis-million 3000 "A million generated commands on Redis 7.0, and another on the
	newest Redis, which is skipped without micromamba."
add_tier none redis-speed 1000 "Redis throughput, and the cost of divergence checks."

need history redis-transfer redis-servers
need root redis-servers redis-suites

redis_selftests() { # size, timeout, parts, guest's options...
	# shellcheck disable=SC2046 # several words
	selftests stock "$@" $(tests/redis/guest/redis-files)
}

# The longest tests come first.
tier_redis() {
	tests/redis/run "suite --quick" scripts clocks lifetimes migration transfers identity failover \
		admin backups outages cases countdown pipelines divergence convert expiry refusals reports \
		demand subscribers states differential rules restarts verdicts versions watch blocking \
		batches caching permissions skew switch
}

tier_redis-kernel() { redis_selftests full 1800 redis --virtual-time; }
tier_redis-recovery() { redis_selftests full 1800 redis-recovery --virtual-time; }
tier_redis-health() { redis_selftests full 1800 redis-health --virtual-time; }
tier_redis-faults() { redis_selftests "$(sized full long)" 7200 "redis-faults teardown"; }
tier_redis-speed() { tests/redis/system/speed && tests/redis/system/speed --checks; }

tier_redis-scale() {
	tests/redis/run "migration --scale $(sized 200000 1000000)" crowd &&
		tests/redis/run "costs 500000 $(sized 3 5)"
}

tier_redis-powercuts() {
	with_module stock tests/redis/system/powercuts "$(sized 3 50)" &&
		with_module stock tests/redis/system/restore
}

# The failover times are wall-clock times, so other tiers must not delay that test.
tier_redis-clients() {
	local server program status=0
	nice -n -10 tests/redis/run "failover --lab" || status=1
	tests/redis/run applications "pipelines --long" || status=1
	for server in redis-newest valkey-newest; do
		if program=$(redis_program $server); then
			tests/redis/run "applications bullmq --switch $program" || status=1
		else
			[ $? = 77 ] && echo "ok - $server # SKIP it cannot be installed on this machine" || status=1
		fi
	done
	[ -z "${LONG-}" ] || with_module stock tests/redis/applications sidekiq || status=1
	return $status
}

tier_redis-transfer() {
	local conf tools module release built rules upgrades=() key=userspace/redis/build/tls.pem
	conf=$(tests/redis/lib/server.sh conf) && tools=$(tests/lab/released 0.1.0 tools) &&
		module=$(tests/lab/released 0.1.0 module) &&
		openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout $key -out $key \
			2>/dev/null && chmod a+r $key || return
	for release in 0.4.0 "$(previous_release)"; do
		built=$(tests/lab/released "$release" tools) &&
			rules=$(tests/lab/released "$release" redis-rules) || return
		upgrades+=(--file "$built/redis/paxos.so:/upgrades/$release/$rules.so")
	done
	redis_selftests "$(sized full long)" 7200 \
		"redis-failover redis-lag redis-released redis-upgrade redis-transfer" \
		--virtual-time "${upgrades[@]}" \
		--file $key:/ --file "$conf/redis.conf:/" --file userspace/redis/paxos.conf:/ \
		--file "$tools/redis/paxos.so:/released/" --file "$module/paxos.ko:/released/"
}

# The newest servers find their libraries by their own path.
tier_redis-containment() {
	local product directory clock=userspace/redis/build/wrongclock.so files=()
	cc -shared -fPIC -o $clock tests/redis/lib/wrongclock.c || return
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
		--file $clock:/ "${files[@]}"
}

redis_program() { # a server that lib/server.sh provides
	local directory
	directory=$(tests/redis/lib/server.sh "$1") && echo "$directory/src/${1%-*}-server"
}

redis_tests_of() { # server
	local program seed tests=(admin verdicts backups)
	program=$(redis_program "$1") || {
		[ $? = 77 ] && echo "ok - $1 # SKIP it cannot be installed on this machine"
		return
	}
	case $1 in
	*-newest) tests+=(scripts cases pipelines versions restarts states batches caching permissions skew) ;;&
	redis-*) tests+=(fields) ;;&
	redis-trixie) tests+=("clocks --fields") ;;
	esac
	for seed in $(sized 2 "2 3"); do
		tests+=("differential $seed $(sized 2000 5000)")
	done
	echo "# $1"
	REDIS_SERVER=$program tests/redis/run "${tests[@]}" &&
		NEWER_SERVER=$program tests/redis/run "verdicts --mixed $program" switch
}

# A step has more than two commands on average.
tier_redis-million() {
	local program runs=("differential "{101..148}" 10000")
	tests/redis/run "${runs[@]}" || return
	if program=$(redis_program redis-newest); then
		REDIS_SERVER=$program tests/redis/run "${runs[@]}"
	else
		[ $? = 77 ] && echo "ok - redis-newest # SKIP it cannot be installed on this machine"
	fi
}

tier_redis-servers() {
	local server early late newer release rules upgrades=() status=0
	if early=$(redis_program redis-7.2.4) && late=$(redis_program redis-7.2.11); then
		tests/redis/run "patches $early $late" || status=1
	else
		[ $? = 77 ] && echo "ok - redis-7.2 # SKIP it cannot be installed on this machine" || status=1
	fi
	for server in redis-trixie valkey-trixie redis-newest valkey-newest; do
		redis_tests_of $server || status=1
	done
	for release in $(releases_since 0.3.0); do
		rules=$(tests/lab/released "$release" redis-rules) || return
		upgrades+=("upgrade $release $rules")
	done
	newer=$(redis_program redis-trixie) &&
		NEWER_SERVER=$newer tests/redis/run transfers upgrade "${upgrades[@]}" \
			"verdicts --locale" "differential "{2,3}" $(sized 2000 5000)" && return $status
}

tier_redis-suites() {
	local status=0 suite=(tests/redis/suite --jobs 3)
	tests/redis/run redis-py || status=1
	"${suite[@]}" || status=1
	if [ -n "${LONG-}" ]; then
		"${suite[@]}" --server redis-trixie || status=1
		"${suite[@]}" --server valkey-trixie || status=1
	else
		"${suite[@]}" --server redis-trixie --quick unit/type/hash-field-expire || status=1
		"${suite[@]}" --server valkey-trixie --quick || status=1
	fi
	return $status
}
