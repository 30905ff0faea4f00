/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _EXPLORE_HASH_H
#define _EXPLORE_HASH_H

struct map {
	struct cell {
		u64 key;		/* 0: free */
		u64 value;
	} *cell;
	u64 size, used;
};

/* Numbers byte strings from 1 on, and keeps one copy of each at a fixed address. */
struct pool {
	struct map number_of;
	void **item;
	u32 count;
};

static inline u64 hash_word(u64 hash, u64 word)
{
	hash = (hash ^ word) * 0x9e3779b97f4a7c15ull + 1;
	hash = (hash ^ hash >> 32) * 0xbf58476d1ce4e5b9ull;
	return hash ^ hash >> 29;
}

u64 hash_bytes(u64 hash, const void *data, size_t length);

u64 *map_value(struct map *map, u64 key);
void map_clear(struct map *map);

u32 pool_add(struct pool *pool, const void *data, size_t length);

void *allocate(size_t size);
void *duplicate(const void *data, size_t size);
void *array_grow(void *array, size_t count, size_t size);

#endif /* _EXPLORE_HASH_H */
