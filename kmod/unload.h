/* SPDX-License-Identifier: GPL-2.0 */
/* Protection against callers whose module goes away while paxos.ko still refers to it. */
#ifndef _PAXOS_UNLOAD_H
#define _PAXOS_UNLOAD_H

#include <linux/module.h>

#ifdef CONFIG_MODULES
int paxos_unload_register(void);
void paxos_unload_unregister(void);
bool paxos_unloading(bool (*belongs_to)(const void *object, const struct module *module),
		     const void *object);

/* Is @address in the code or the static data of @module? */
static inline bool paxos_within(const void *address, const struct module *module)
{
	return within_module((unsigned long)address, module);
}
#else
static inline int paxos_unload_register(void)
{
	return 0;
}

static inline void paxos_unload_unregister(void)
{
}

static inline bool paxos_unloading(bool (*belongs_to)(const void *object,
						      const struct module *module),
				   const void *object)
{
	return false;
}

static inline bool paxos_within(const void *address, const struct module *module)
{
	return false;
}
#endif

#endif /* _PAXOS_UNLOAD_H */
