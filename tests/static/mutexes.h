/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Makes sparse check that mutexes and semaphores are taken and released in pairs, as it does for
 * spinlocks.  build-module --sparse includes this before each source file.
 */

/* Otherwise the headers below would define a default that a source file cannot replace. */
#weak_define pr_fmt(fmt) fmt

#include <linux/kconfig.h>
#include <linux/compiler_types.h>
#include <linux/mutex.h>
#include <linux/rwsem.h>

#define mutex_lock(lock)		({ __acquire(lock); (mutex_lock)(lock); })
#define mutex_trylock(lock)		__cond_lock(lock, (mutex_trylock)(lock))
#define mutex_lock_killable(lock)	(!__cond_lock(lock, !(mutex_lock_killable)(lock)))
#define mutex_unlock(lock)		({ (mutex_unlock)(lock); __release(lock); })
#define down_read(lock)			({ __acquire(lock); (down_read)(lock); })
#define down_read_trylock(lock)		__cond_lock(lock, (down_read_trylock)(lock))
#define up_read(lock)			({ (up_read)(lock); __release(lock); })
#define down_write(lock)		({ __acquire(lock); (down_write)(lock); })
#define up_write(lock)			({ (up_write)(lock); __release(lock); })
