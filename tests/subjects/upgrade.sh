# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Compatibility with the previous release, and with the stored data of all releases.
#  tests/system/upgrade/README.md describes these tests.

previous=$(previous_release)

part ci released-cores 25 host "Released cores apply a stored log like the current one." \
	make -s -C tests/kunit/released check
part ci released-options 30 background "Command lines and configuration files parse as in the previous release." \
	userspace/tests/released-options
part ci released-module 15 history "The previous release's example modules compile and work." \
	rebuilds_modules_of "$previous"
part ci released-tools 40 history "The previous release's programs run on this module, and the reverse." \
	swaps_tools_with "$previous"
part ci mixed 30 history "Groups that mix the previous release with this one commit, and can roll back." \
	beside_releases mixed
part ci samples 80 - "Stored data of every release opens whole, and can be used." \
	with_module stock tests/system/upgrade/open-samples --all
part release store 60 history "The newest release writes a set of samples that opens." stores_samples
part release finalize 60 history "Finalizing an older log format under load and after trims; the released paxosctl on a wide log." \
	beside_releases finalize
part release reads 500 history "Barriers stay linearizable through faults beside the previous release." \
	beside_releases mixed-reads
part release refused 25 history "A host of 0.7.0 is refused with advice, with and without a key, and works after its upgrade." \
	beside_releases refused
part release hosts 300 history "A rolling upgrade under load, a rollback and a finalization on three guests." \
	with_module stock tests/system/upgrade/hosts "$previous"
part release commands 45 history "key rotate, resize, backup and recover beside released hosts." \
	with_module stock tests/system/upgrade/procedures "$previous"
part release machine 50 history "A state machine's host is upgraded and rolled back." \
	with_module stock tests/system/upgrade/machine "$previous"
part release locks 170 history "Locks work during and after an upgrade." lock_upgrades
part release library 120 docs,history "Released programs and directories of libpaxos, and 80 submitters." \
	library_upgrades

stores_samples() {
	local release names status=0
	local -x SAMPLES
	release=$(release_names | tail -n 1) && SAMPLES=$(mktemp -d) || return
	tests/system/upgrade/store-samples "$release" &&
		mapfile -t names < <(cd "$SAMPLES" && basename -s .tar.xz "$release"/* | grep -vx raw) &&
		with_module stock tests/system/upgrade/open-samples "${names[@]/#/$release/}" || status=1
	rm -rf "$SAMPLES"
	return $status
}

build_released_modules() { # release, directory with Module.symvers, output directory
	local sources
	sources=$(tests/lab/released "$1") &&
		cp "$sources"/{tests/selftests/modules/paxos_consumer.c,userspace/examples/module/*.c} "$3" &&
		printf 'obj-m := %s\nccflags-y := -Werror -I%s -I%s\n' \
			"$(echo paxos_{consumer,tail,follow,blocklist}.o)" "$PWD"/include{,/uapi} >"$3/Kbuild" &&
		make -s -C "$(kernel_setting stock KERNELDIR)" M="$3" CONFIG_DEBUG_INFO_BTF_MODULES= \
			KBUILD_EXTRA_SYMBOLS="$2/Module.symvers" modules
}

rebuilds_modules_of() { # release
	local new rebuilt status=0
	new=$(modules stock) && rebuilt=$(mktemp -d) && mkdir "$rebuilt/out" || return
	build_released_modules "$1" "$new" "$rebuilt" && mv "$rebuilt"/*.ko "$rebuilt/out" &&
		in_guest stock full 600 released --virtual-time --file "$rebuilt/out:/rebuilt" || status=1
	rm -rf "$rebuilt"
	return $status
}

rename_into() { # the word that replaces "paxos", binary, copy
	LC_ALL=C sed "s/paxos/$1/g" "$2" >"$3" && chmod +x "$3"
}

copy_release() { # release, kind, the word that replaces "paxos", output directory
	local module tools
	module=$(tests/lab/released "$1" module) && tools=$(tests/lab/released "$1" tools) &&
		rename_into "$3" "$module/paxos.ko" "$4/$2.ko" &&
		rename_into "$3" "$tools/paxosctl/paxosctl" "$4/bin/ctl-$2"
}

copy_releases() { # selftest file, output directory
	local tools
	mkdir "$2/bin" && copy_release "$previous" previous paxoz "$2" || return
	case $1 in
	mixed) cp tests/library/guest/build/kv "$2/bin" ;;
	finalize)
		# The last release with an older log format
		copy_release 0.7.0 older paxoy "$2" && tools=$(tests/lab/released "$previous" tools) &&
			cp "$tools/paxosctl/paxosctl" "$2/bin/ctl-released"
		;;
	refused)
		copy_release 0.7.0 refused paxoy "$2" &&
			rename_into paxoy userspace/paxosctl/paxosctl "$2/bin/ctl-new-on-refused"
		;;
	esac
}

beside_releases() { # selftest file
	local copies status=0
	copies=$(mktemp -d) || return
	copy_releases "$1" "$copies" &&
		in_guest stock full 900 "$1" --virtual-time --file "$copies:/." || status=1
	rm -rf "$copies"
	return $status
}

# The examples are compiled with the release's headers, and linked with its library.
build_released_examples() { # release, output directory
	local sources tools example
	sources=$(tests/lab/released "$1") && tools=$(tests/lab/released "$1" tools) || return
	for example in propose kv; do
		# shellcheck disable=SC2046 # several words
		tests/lab/link-static cc -I"$sources/include"{/uapi,} -o "$2/$example" \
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
	with_module stock tests/locks/system/rolling "$previous" &&
		with_module stock tests/locks/system/moves "$previous" --rounds "$(sized 2 10)"
}

library_upgrades() {
	local tools
	tools=$(tests/lab/released "$previous" tools) &&
		with_module stock tests/acceptance/installed/run --long &&
		make -s -C tests/library/guest build/kv-released RELEASED="$tools" &&
		library_tests full 900 mixed
}
