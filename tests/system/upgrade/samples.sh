# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The table of the samples, and what store-samples and open-samples share.  A sample is named
# RELEASE/KIND.  The caller is in the root of the tree, and has sourced lab/cache.sh.

upgrade=tests/system/upgrade

# Each kind, the first release that has it, and the last one unless that is the newest.
sample_kinds() {
	cat <<-EOF
		raw              0.1.0-early
		config           0.1.0
		salvaged         0.1.0
		redis            0.1.0
		libpaxos         0.2.0
		libpaxos-backup  0.2.0
		locks            0.2.0
		locks-full       0.2.0  0.2.0
		tie-breaker      0.3.0
		sqlite           0.3.0
		create           0.4.0
		log-backup       0.4.0
		machine          0.4.0
		wide             0.8.0
	EOF
}

sample_names() {
	local kind first last
	sample_kinds | while read -r kind first last; do
		releases_since "$first" | awk -v kind="$kind" -v last="$last" \
			'!ended { print $1 "/" kind } $1 == last { ended = 1 }'
	done
}

sample_file() { echo "${SAMPLES:-$upgrade/samples}/$1.tar.xz"; } # name

# guest_files SCRATCH MODULES USERSPACE PAXOSCTL KV NAME...: print the files that a guest needs to
# write or to open these samples.
guest_files() {
	local names=" ${*:6} "
	printf '%s\n' "$2/paxos.ko:/" "$4:/bin/paxosctl" tests/selftests/bin/diskpack:/bin/ \
		{tests/selftests/lib.sh,tests/library/guest/client.sh,$upgrade/guest/kinds.sh}:/
	[[ $names != */locks* ]] || echo "$2/paxos_lock.ko:/"
	[[ $names != */machine* ]] || echo "$2/paxos_table.ko:/"
	[[ $names != */libpaxos* ]] || echo "$5:/bin/kv"
	[[ $names != */redis* ]] || printf '%s\n' "$3/redis/paxos.so:/" /usr/bin/redis-cli:/bin/ \
		/usr/bin/redis-check-rdb:/bin/redis-server
	[[ $names != */sqlite* ]] || { echo "$3/lib/libpaxos.so.0:/lib/" && python_files "$1" "$3"; }
}

python_files() { # scratch directory, userspace directory
	LD_LIBRARY_PATH=$2/lib /usr/bin/python3 -B - "$1" "$2"/{python,examples} $upgrade/guest <<-EOF
		import pathlib, runpy, sys
		collect = runpy.run_path("tests/acceptance/clients/run")["python_files"]
		print(*collect(pathlib.Path(sys.argv[1]), "sqlite_session", *sys.argv[2:]), sep="\n")
	EOF
}
