/* edge_integers.h - integers that a node may mistake for "no value", or truncate. */
#ifndef DLAB_EDGE_INTEGERS_H
#define DLAB_EDGE_INTEGERS_H

#include "base.h"

enum { EDGE_INTEGERS = 8 };

/* Just beyond 32 bits. */
#define TWO_TO_THE_32 (INT64_C(1) << 32)

/* They are distinct, and the first is 0. Each survives a JSON library that stores doubles and prints 14 digits. */
int64_t edge_integer(size_t i);

#endif
