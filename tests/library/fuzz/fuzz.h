/* SPDX-License-Identifier: GPL-2.0 */
/* What the fuzz targets share. */
#ifndef FUZZ_FUZZ_H
#define FUZZ_FUZZ_H

#include "../model/util.h"
#include "log/reader.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerInitialize(int *count, char ***arguments);

/* Each target defines this.  It is called if the variable SEEDS names a corpus directory. */
void make_seeds(void);
/* A seed is built piece by piece, and seed_end() writes it. */
void seed_bytes(const void *data, size_t size);
void seed_byte(uint8_t byte);
void seed_piece(const void *data, size_t size);
void seed_end(void);

uint8_t input_byte(struct reader *input);
/* A 16-bit length and that many bytes, or the rest of the input if it is shorter. */
struct reader input_piece(struct reader *input);

#endif
