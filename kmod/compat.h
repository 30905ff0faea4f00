/* SPDX-License-Identifier: GPL-2.0 */
/*
 * All differences between the supported kernels; no other file may depend on them.  Where possible,
 * this file gives an older kernel the newest interface, so that the rest of the code is written for
 * the newest kernel.  Features are detected by probing the headers (macros here, everything else in
 * Kbuild), never by version number, because distributions backport them.
 */
#ifndef _PAXOS_COMPAT_H
#define _PAXOS_COMPAT_H

#include <crypto/chacha.h>
#include <linux/freezer.h>
#include <linux/hrtimer.h>
#include <linux/netlink.h>
#include <net/genetlink.h>

#ifndef PAXOS_HAVE_GENL_INFO_DUMP
/* Return the structure that holds the parsed attributes of the dump @cb. */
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

/* set_freezable() returns void without CONFIG_FREEZER. */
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

/* For use in TP_fast_assign(), with the same arguments as the matching __string(). */
#ifdef PAXOS_HAVE_ASSIGN_STR_OF_ONE
#define paxos_assign_str(field, text)	__assign_str(field)
#else
#define paxos_assign_str(field, text)	__assign_str(field, text)
#endif

#endif /* _PAXOS_COMPAT_H */
