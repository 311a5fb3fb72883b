/* Keeps "parts/kv_shortcuts.h" valid in labs written for release 0.3.0. */
#include "kv/kv_shortcuts.h"
