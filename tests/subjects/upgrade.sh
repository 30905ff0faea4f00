# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Compatibility with the releases.  tests/system/upgrade/README.md describes these tests.

previous=$(previous_release)
older=$(releases_since 0.3.0 | grep -vxF "$previous")

part ci released-cores 25 host "Released cores deliver a log like the current one." \
	make -s -C tests/kunit/released check
part ci released-options 30 background "Command lines and configuration files parse as in the previous release." \
	userspace/tests/released-options "$previous"
part ci released-module 15 history "The source of the previous release's module compiles and works." \
	rebuilds_module_of "$previous"
part ci released-tools 40 history "The previous release's programs run on this module, and the reverse." \
	swaps_tools_with "$previous"
part ci samples 25 - "Stored data in the oldest formats opens whole, and can be used." \
	with_module stock tests/system/upgrade/open-samples --oldest
part release all-samples 80 - "The same for every stored sample." \
	with_module stock tests/system/upgrade/open-samples --all
# shellcheck disable=SC2086 # several words
part release older-options 90 background,history "The same as released-options, for each release since 0.3.0." \
	userspace/tests/released-options $older
part release older-modules 45 history "The same as released-module, for each release since 0.3.0." \
	each "$older" rebuilds_module_of
part release hosts 1600 history "Rolling upgrades, rollback and finalization from each release since 0.2.0." \
	each "$(releases_since 0.2.0)" with_module stock tests/system/upgrade/hosts
part release oldest-hosts 700 history "The same from both releases of 0.1.0." \
	each "0.1.0 0.1.0-early" with_module stock tests/system/upgrade/hosts
part release commands 130 history "key rotate, resize, backup and recover beside released hosts." \
	each "0.3.0 0.4.0 $previous" with_module stock tests/system/upgrade/procedures
part release tie-breaker 60 history "Claims and a tie-breaker beside 0.2.0." \
	with_module stock tests/system/upgrade/reports
part release machine 100 history "A state machine is upgraded from 0.4.0 and from the previous release." \
	each "0.4.0 $previous" with_module stock tests/system/upgrade/machine
part release locks 440 history "Locks work during and after upgrades." lock_upgrades
part release library 200 docs,history "Released programs and directories of libpaxos, and 80 submitters." \
	library_upgrades

build_released_consumer() { # release, directory with Module.symvers, output directory
	cp "$(tests/lab/released "$1")/tests/selftests/modules/paxos_consumer.c" "$3" &&
		printf 'obj-m := paxos_consumer.o\nccflags-y := -Werror -I%s -I%s\n' \
			"$PWD"/include{,/uapi} >"$3/Kbuild" &&
		make -s -C "$(kernel_setting stock KERNELDIR)" M="$3" CONFIG_DEBUG_INFO_BTF_MODULES= \
			KBUILD_EXTRA_SYMBOLS="$2/Module.symvers" modules
}

rebuilds_module_of() { # release
	local new rebuilt status=0
	new=$(modules stock) && rebuilt=$(mktemp -d) || return
	build_released_consumer "$1" "$new" "$rebuilt" &&
		in_guest stock full 600 released --virtual-time --file "$rebuilt/paxos_consumer.ko:/rebuilt/" ||
		status=1
	rm -rf "$rebuilt"
	return $status
}

# The examples are compiled with the release's headers, and linked with its library.
build_released_examples() { # release, output directory
	local sources tools example
	sources=$(tests/lab/released "$1") && tools=$(tests/lab/released "$1" tools) || return
	for example in propose kv; do
		# shellcheck disable=SC2046 # several words
		cc -static -Wl,--no-warnings -I"$sources/include"{/uapi,} -o "$2/$example" \
			"$tools/examples/$example.c" "$tools/lib/libpaxos.a" \
			$(pkg-config --static --cflags --libs libnl-genl-3.0 libxxhash) || return
	done
}

swaps_tools_with() { # release
	local old new tools stage status=0
	old=$(tests/lab/released "$1" module) && tools=$(tests/lab/released "$1" tools) &&
		new=$(modules stock) && stage=$(mktemp -d) && mkdir -p "$stage"/build/{released,current} ||
		return
	# shellcheck disable=SC2046 # several words
	cp tests/library/guest/{servers,client}.sh "$stage" &&
		cp "$tools"/{paxosctl/paxosctl,redis/paxos.so} "$stage/build/released" &&
		build_released_examples "$1" "$stage/build/released" &&
		cp tests/selftests/bin/paxosctl userspace/redis/paxos.so tests/library/guest/build/kv \
			"$stage/build/current" && cp tests/selftests/example "$stage/build/current/propose" &&
		in_guest stock full 900 released-tools --virtual-time --append clearcpuid=erms \
			--file "$stage:/library" --file "$old/paxos.ko:/library/build/released/" \
			--file "$new/paxos.ko:/library/build/current/" $(tests/redis/guest/redis-files) ||
		status=1
	rm -rf "$stage"
	return $status
}

lock_upgrades() {
	local old next release status=0
	old=$(tests/lab/released 0.2.0 module) &&
		next=$(modules stock tests/locks/mutants/next-version.mutant) || return
	in_guest stock full 1800 locks-journal --virtual-time --file "$old/paxos.ko:/released/" \
		--file "$old/paxos_lock.ko:/released/" || status=1
	for release in 0.2.0 0.3.0 0.4.0 "$(previous_release)"; do
		with_module stock tests/locks/system/rolling "$release" || status=1
	done
	with_module stock tests/locks/system/moves --rounds "$(sized 2 10)" || status=1
	with_module stock tests/locks/system/upgrade --next-module "$next" && return $status
}

verified_starts_beside() { # release
	local tools
	echo "# release $1"
	tools=$(tests/lab/released "$1" tools) &&
		make -s -C tests/library/guest build/kv-released RELEASED="$tools" &&
		library_tests full 900 mixed
}

library_upgrades() {
	local status=0
	with_module stock tests/acceptance/installed/run --long || status=1
	verified_starts_beside 0.4.0 || status=1
	verified_starts_beside "$(previous_release)" || status=1
	with_module stock tests/system/upgrade/library && return $status
}
