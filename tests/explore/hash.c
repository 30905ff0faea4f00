// SPDX-License-Identifier: GPL-2.0
/* Hash tables and growing arrays. */
#include "explore.h"

static void *allocated(void *memory)
{
	if (!memory)
		fatal("out of memory; lower the budget or its limit of states");
	return memory;
}

void *allocate(size_t size)
{
	return allocated(malloc(size));
}

void *duplicate(const void *data, size_t size)
{
	return size ? memcpy(allocate(size), data, size) : NULL;
}

/* Most of a node is zero, so only the other blocks are hashed, each with its position. */
u64 hash_bytes(u64 hash, const void *data, size_t length)
{
	u64 block[4], word;

	hash = hash_word(hash, length);
	for (; length >= sizeof(block); length -= sizeof(block), data += sizeof(block)) {
		memcpy(block, data, sizeof(block));
		if (!(block[0] | block[1] | block[2] | block[3]))
			continue;
		hash = hash_word(hash, length);
		for (u32 i = 0; i < ARRAY_SIZE(block); i++)
			hash = hash_word(hash, block[i]);
	}
	for (; length >= sizeof(word); length -= sizeof(word), data += sizeof(word)) {
		memcpy(&word, data, sizeof(word));
		hash = hash_word(hash, word);
	}
	word = 0;
	memcpy(&word, data, length);
	return hash_word(hash, word);
}

/* The cell that holds @key, or else the free cell where @key belongs. */
static struct cell *probe(const struct map *map, u64 key)
{
	u64 mask = map->size - 1, i = hash_word(0, key) & mask;

	while (map->cell[i].key && map->cell[i].key != key)
		i = (i + 1) & mask;
	return &map->cell[i];
}

static void grow(struct map *map)
{
	struct map old = *map;

	map->size = old.size ? 2 * old.size : 1024;
	map->cell = allocated(calloc(map->size, sizeof(*map->cell)));
	for (u64 i = 0; i < old.size; i++)
		if (old.cell[i].key)
			*probe(map, old.cell[i].key) = old.cell[i];
	free(old.cell);
}

/* @key is not 0.  The value of a new key is 0.  The pointer is valid until @map is next used. */
u64 *map_value(struct map *map, u64 key)
{
	struct cell *cell;

	if (2 * map->used >= map->size)
		grow(map);
	cell = probe(map, key);
	map->used += !cell->key;
	cell->key = key;
	return &cell->value;
}

void map_clear(struct map *map)
{
	free(map->cell);
	*map = (struct map) {};
}

u32 pool_add(struct pool *pool, const void *data, size_t length)
{
	u64 *number = map_value(&pool->number_of, hash_bytes(0, data, length));

	if (!*number) {
		if (pool->count == NUMBER_MAX)
			fatal("the budget has too many distinct messages or records");
		if (!pool->item)
			pool->item = allocated(calloc(NUMBER_MAX + 1, sizeof(*pool->item)));
		*number = ++pool->count;
		pool->item[*number] = duplicate(data, length);
	}
	return *number;
}

/* Make room for one more element in an @array that has @count elements of @size bytes. */
void *array_grow(void *array, size_t count, size_t size)
{
	return count & (count - 1) ? array : allocated(realloc(array, (2 * count + 1) * size));
}
