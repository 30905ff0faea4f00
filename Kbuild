# SPDX-License-Identifier: GPL-2.0
obj-m := paxos.o
# Locks are held by cgroups.
obj-$(if $(CONFIG_CGROUPS),m) += paxos_lock.o

# Slot numbers and counters are read without a lock.  "make clean" has no configuration.
ifeq ($(CONFIG_MODULES)-$(CONFIG_64BIT),y-)
$(error paxos.ko requires a 64-bit kernel)
endif

paxos-y := \
	kmod/main.o kmod/group.o kmod/groups.o kmod/start.o kmod/engine.o kmod/request.o \
	kmod/callers.o kmod/outcome.o kmod/chores.o kmod/notices.o \
	kmod/why.o kmod/events.o kmod/stats.o kmod/retain.o kmod/log_claims.o \
	kmod/serve.o kmod/buf.o kmod/pins.o kmod/watchdog.o kmod/priority.o kmod/handover.o \
	kmod/extack.o kmod/trace.o kmod/api.o kmod/learners.o kmod/resume.o \
	kmod/net/socket.o kmod/net/direct.o kmod/net/transmit.o kmod/net/seal.o \
	kmod/net/cipher.o kmod/net/receive.o kmod/net/peers.o kmod/net/strays.o \
	kmod/disk/journal.o kmod/disk/replay.o kmod/disk/ahead.o kmod/disk/recovery.o \
	kmod/disk/archive.o kmod/disk/marks.o kmod/disk/super.o kmod/disk/device.o \
	kmod/disk/log.o \
	kmod/netlink/family.o kmod/netlink/args.o kmod/netlink/rights.o \
	kmod/netlink/asker.o kmod/netlink/group.o kmod/netlink/learn.o \
	kmod/netlink/propose.o kmod/netlink/command.o kmod/netlink/status.o \
	kmod/netlink/stats.o kmod/netlink/events.o kmod/netlink/key.o kmod/netlink/channel.o \
	kmod/core/entry.o kmod/core/message.o kmod/core/datagram.o kmod/core/pieces.o \
	kmod/core/path.o kmod/core/lane.o kmod/core/inbox.o kmod/core/congestion.o \
	kmod/core/retry.o kmod/core/spare.o kmod/core/channel.o \
	kmod/core/sector.o kmod/core/record.o kmod/core/superblock.o kmod/core/restore.o \
	kmod/core/replica.o kmod/core/effects.o kmod/core/slots.o kmod/core/acceptor.o \
	kmod/core/proposer.o kmod/core/learner.o kmod/core/election.o \
	kmod/core/session.o kmod/core/clients.o kmod/core/rules.o kmod/core/pending.o \
	kmod/core/catchup.o kmod/core/feed.o kmod/core/contact.o kmod/core/claims.o \
	kmod/core/agreement.o kmod/core/view.o kmod/core/table.o kmod/core/config.o \
	kmod/core/members.o kmod/core/faulty.o kmod/core/basic.o kmod/core/barrier.o \
	kmod/core/transfer.o kmod/core/membership.o kmod/core/fullness.o \
	kmod/core/trim.o kmod/core/renew.o kmod/core/install.o kmod/core/summary.o \
	kmod/core/identity.o kmod/core/health.o kmod/core/reason.o \
	kmod/core/succession.o kmod/core/latency.o

paxos_lock-y := \
	kmod/lock/entry.o kmod/lock/machine.o kmod/lock/fence.o kmod/lock/space.o \
	kmod/lock/holder.o kmod/lock/device.o

ccflags-y := -I$(src)/include -I$(src)/include/uapi -DPAXOS_INLINE_BUFFERS

# What is no macro and so cannot be seen by the preprocessor: probed in headers.
probe = $(if $(shell grep -sw '$(1)' $(srctree)/include/$(2)),-D$(3))
ccflags-y += $(call probe,genl_info_dump,net/genetlink.h,PAXOS_HAVE_GENL_INFO_DUMP)
ccflags-y += $(call probe,define __assign_str(dst),trace/stages/stage6_event_callback.h,PAXOS_HAVE_ASSIGN_STR_OF_ONE)
ccflags-y += $(call probe,struct chacha_state,crypto/chacha.h,PAXOS_HAVE_CHACHA_STATE)
ccflags-y += $(call probe,hrtimer_setup,linux/hrtimer.h,PAXOS_HAVE_HRTIMER_SETUP)

# trace/define_trace.h looks for it.
CFLAGS_kmod/trace.o := -I$(src)/kmod
