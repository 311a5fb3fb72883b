/* Keeps "parts/kv_checks.h" valid in labs written for release 0.3.0. */
#include "kv/kv_checks.h"
