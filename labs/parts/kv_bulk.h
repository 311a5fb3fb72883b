/* Keeps "parts/kv_bulk.h" valid in labs written for release 0.3.0. */
#include "kv/kv_bulk.h"
