// SPDX-License-Identifier: GPL-2.0
/*
 * Fragments memory beyond the help of compaction.  Writing N to the parameter "order" keeps one
 * page of every free block of that order, so most memory stays free.  Writing 0 frees those pages.
 */
#include <linux/mm.h>
#include <linux/module.h>

static LIST_HEAD(kept);

static void fragment(unsigned int order, gfp_t gfp)
{
	struct page *page;
	unsigned int i;

	while ((page = alloc_pages(gfp | __GFP_NOWARN, order))) {
		split_page(page, order);
		list_add(&page->lru, &kept);
		for (i = 1; i < 1u << order; i++)
			__free_page(page + i);
		cond_resched();
	}
}

static void release(void)
{
	struct page *page, *next;

	list_for_each_entry_safe(page, next, &kept, lru) {
		list_del(&page->lru);
		__free_page(page);
	}
}
module_exit(release);

static int set_order(const char *text, const struct kernel_param *param)
{
	unsigned int order;

	if (kstrtouint(text, 10, &order) || order > 8)
		return -EINVAL;
	if (order) {
		fragment(order, GFP_KERNEL | __GFP_RETRY_MAYFAIL);
		fragment(order, GFP_ATOMIC | __GFP_MEMALLOC);
	} else {
		release();
	}
	return 0;
}
module_param_call(order, set_order, NULL, NULL, 0200);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Memory fragmentation for the tests of paxos.ko");
