/* Keeps "parts/kv_crowd.h" valid in labs written for release 0.3.0. */
#include "kv/kv_crowd.h"
