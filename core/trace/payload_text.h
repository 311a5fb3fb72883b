/* payload_text.h - labels a payload whose framing is unknown, by conventions that many text protocols share. */
#ifndef DLAB_PAYLOAD_TEXT_H
#define DLAB_PAYLOAD_TEXT_H

#include "base.h"

/* HEADERS: a first line and then `Name: value` lines, as in HTTP. Its body may be binary. */
enum payload_form { PAYLOAD_BINARY, PAYLOAD_TEXT, PAYLOAD_HEADERS };

enum payload_form payload_form_of(struct slice payload);

#endif
