# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the Redis module.

add_tiers check redis:529 redis-recovery:117
add_tiers lab redis-long:100 redis-suites:100 redis-powercuts:100 redis-speed:100 \
	redis-differential:100 redis-newest:100 redis-py:100 redis-lag:100 redis-apps:100 \
	redis-transfer:100 redis-released:100 redis-scale:100 redis-failover:100 redis-restore:100

redis_selftests() { # size, timeout, parts, guest's options...
	# shellcheck disable=SC2046 # several words
	selftests stock "$@" $(tests/redis/guest/redis-files)
}

tier_redis-recovery() { redis_selftests full 900 redis-recovery --virtual-time; }

# First on a fake log, then on the kernel's.
tier_redis() {
	local test status=0 tests=(
		admin
		backups
		blocking
		cases
		clocks
		convert
		countdown
		crowd
		differential
		divergence
		expiry
		failover
		identity
		migration
		pipelines
		refusals
		reports
		restarts
		rules
		scripts
		states
		subscribers
		transfers
		verdicts
		versions
		watch
	)
	make -s -C userspace/redis standin.so || return
	for test in "${tests[@]}"; do
		"tests/redis/$test" || status=1
	done
	tests/redis/suite --quick && redis_selftests full 900 "redis teardown" && return $status
}

tier_redis-scale() {
	make -s -C userspace/redis standin.so && tests/redis/migration --scale &&
		tests/redis/costs && tests/redis/system/speed --checks
}

tier_redis-long() { redis_selftests long 7200 "redis teardown"; }
tier_redis-powercuts() { with_module stock tests/redis/system/powercuts 50; }
tier_redis-restore() { with_module stock tests/redis/system/restore; }
tier_redis-speed() { tests/redis/system/speed; }

tier_redis-apps() {
	make -s -C userspace/redis standin.so && tests/redis/applications &&
		tests/redis/pipelines --long && with_module stock tests/redis/applications sidekiq
}

tier_redis-py() { make -s -C userspace/redis standin.so && tests/redis/redis-py; }

tier_redis-failover() {
	make -s -C userspace/redis standin.so && tests/redis/failover --lab &&
		redis_selftests full 900 redis-failover --virtual-time
}

tier_redis-transfer() {
	local conf key=userspace/redis/build/tls.pem
	conf=$(tests/redis/lib/server.sh conf) && make -s -C userspace/redis standin.so &&
		openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout $key -out $key 2>/dev/null &&
		chmod a+r $key &&
		NEWER_SERVER=$(tests/redis/lib/server.sh redis-trixie)/src/redis-server tests/redis/transfers &&
		redis_selftests full 900 redis-transfer --virtual-time --file $key:/ \
			--file "$conf/redis.conf:/" --file userspace/redis/paxos.conf:/
}

tier_redis-lag() { redis_selftests full 900 redis-lag --virtual-time; }

tier_redis-released() {
	local tools module
	make -s -C userspace/redis standin.so && tests/redis/upgrade &&
		tools=$(tests/lab/released 0e419a1 tools) &&
		module=$(tests/lab/released 0e419a1 module) &&
		redis_selftests full 900 redis-released --virtual-time \
			--file "$tools/redis/paxos.so:/released/" --file "$module/paxos.ko:/released/"
}

skip_without_micromamba() { # exit status of redis/server.sh, server
	[ "$1" = 77 ] && echo "ok - $2 # SKIP micromamba is needed to install it"
}

tier_redis-differential() {
	local server program seed
	make -s -C userspace/redis standin.so || return
	for server in redis redis-trixie valkey-trixie redis-newest valkey-newest; do
		program=$(tests/redis/lib/server.sh $server)/src/${server%-*}-server ||
			{ skip_without_micromamba $? $server || return; continue; }
		REDIS_SERVER=$program tests/redis/admin || return
		REDIS_SERVER=$program tests/redis/verdicts || return
		[ $server = redis ] || tests/redis/verdicts --mixed "$program" || return
		for seed in 2 3; do
			REDIS_SERVER=$program tests/redis/differential $seed 5000 || return
		done
	done
	tests/redis/verdicts --locale
}

tier_redis-newest() {
	local server program test status=0
	make -s -C userspace/redis standin.so || return
	for server in redis valkey; do
		program=$(tests/redis/lib/server.sh $server-newest)/src/$server-server ||
			{ skip_without_micromamba $? $server-newest || return; continue; }
		for test in versions cases scripts backups pipelines restarts states; do
			REDIS_SERVER=$program "tests/redis/$test" || status=1
		done
		[ $server = valkey ] || REDIS_SERVER=$program tests/redis/fields || status=1
	done
	return $status
}

tier_redis-suites() {
	local server status=0
	make -s -C userspace/redis standin.so || return
	for server in redis redis-trixie valkey-trixie; do
		tests/redis/suite --server $server || status=1
		REDIS_SERVER=$(tests/redis/lib/server.sh $server)/src/${server%-trixie}-server \
			tests/redis/backups || status=1
	done
	server=$(tests/redis/lib/server.sh redis-trixie)/src/redis-server
	REDIS_SERVER=$server tests/redis/fields && REDIS_SERVER=$server tests/redis/clocks --fields &&
		return $status
}
