/* Linking this file turns on the engine's costly assertions. */
#include "base/costly_asserts.h"

const char costly_asserts_linked = 1;
