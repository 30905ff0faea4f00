/* SPDX-License-Identifier: GPL-2.0 */
/*
 * All that differs between the kernels this module builds for, and nothing
 * else knows.  Where it can, it gives an older kernel what the newest has, so
 * that the code reads as for that.  What is there is found by probing headers
 * (macros here, Kbuild for what is no macro), never by version: distributions
 * backport.
 */
#ifndef _PAXOS_COMPAT_H
#define _PAXOS_COMPAT_H

#include <crypto/chacha.h>
#include <linux/freezer.h>
#include <linux/hrtimer.h>
#include <linux/netlink.h>
#include <net/genetlink.h>

#ifndef PAXOS_HAVE_GENL_INFO_DUMP
/* Where the parsed attributes of the dump are that @cb belongs to. */
static inline const struct genl_dumpit_info *genl_info_dump(struct netlink_callback *cb)
{
	return genl_dumpit_info(cb);
}
#endif

/* Exempts a local variable from CONFIG_INIT_STACK_ALL_ZERO. */
#ifndef __uninitialized
#if __has_attribute(__uninitialized__)
#define __uninitialized	__attribute__((__uninitialized__))
#else
#define __uninitialized
#endif
#endif

#ifndef GENL_MCAST_CAP_NET_ADMIN
#define GENL_MCAST_CAP_NET_ADMIN	GENL_UNS_ADMIN_PERM
#endif

/* set_freezable(), which says nothing in a kernel that cannot sleep. */
static inline bool paxos_set_freezable(void)
{
#ifdef CONFIG_FREEZER
	return set_freezable();
#else
	return false;
#endif
}

#ifndef PAXOS_HAVE_CHACHA_STATE
struct chacha_state {
	u32 x[CHACHA_STATE_WORDS];
};

#define chacha_init(state, key, iv)		chacha_init((state)->x, key, iv)
#define hchacha_block(state, out, rounds)	hchacha_block((state)->x, out, rounds)
#define chacha20_crypt(state, to, from, bytes)	chacha20_crypt((state)->x, to, from, bytes)
#endif

#ifndef PAXOS_HAVE_HRTIMER_SETUP
static inline void hrtimer_setup(struct hrtimer *timer,
				 enum hrtimer_restart (*function)(struct hrtimer *),
				 clockid_t clock, enum hrtimer_mode mode)
{
	hrtimer_init(timer, clock, mode);
	timer->function = function;
}
#endif

/* In a tracepoint's assignments, after __string() of the same two. */
#ifdef PAXOS_HAVE_ASSIGN_STR_OF_ONE
#define paxos_assign_str(field, text)	__assign_str(field)
#else
#define paxos_assign_str(field, text)	__assign_str(field, text)
#endif

#endif /* _PAXOS_COMPAT_H */
