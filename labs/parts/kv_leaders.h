/* Keeps "parts/kv_leaders.h" valid in labs written for release 0.3.0. */
#include "kv/kv_leaders.h"
