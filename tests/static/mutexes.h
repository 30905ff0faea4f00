/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Makes sparse check that mutexes and semaphores are taken and released in pairs, as it does for
 * spinlocks.  It only counts them, so the name of the context does not matter.
 * build-module --sparse includes this before each source file.
 */

/* Otherwise the headers below would define a default that a source file cannot replace. */
#weak_define pr_fmt(fmt) fmt

#include <linux/kconfig.h>
#include <linux/compiler_types.h>
#include <linux/mutex.h>
#include <linux/rwsem.h>

#define mutex_lock(lock)		({ __acquire(sleeping); (mutex_lock)(lock); })
#define mutex_trylock(lock)		__cond_lock(sleeping, (mutex_trylock)(lock))
#define mutex_lock_killable(lock)	(!__cond_lock(sleeping, !(mutex_lock_killable)(lock)))
#define mutex_unlock(lock)		({ (mutex_unlock)(lock); __release(sleeping); })
#define down_read(lock)			({ __acquire(sleeping); (down_read)(lock); })
#define down_read_trylock(lock)		__cond_lock(sleeping, (down_read_trylock)(lock))
#define up_read(lock)			({ (up_read)(lock); __release(sleeping); })
#define down_write(lock)		({ __acquire(sleeping); (down_write)(lock); })
#define up_write(lock)			({ (up_write)(lock); __release(sleeping); })
