/* qr_code.h - a QR code for a terminal, from libqrencode, which is loaded on first use. */
#ifndef DLAB_QR_CODE_H
#define DLAB_QR_CODE_H

#include "json.h"

enum { QR_MARGIN = 4 }; /* the standard's quiet zone, in modules */

bool qr_code_is_available(void);
/* A list of rows, with '#' for each dark module. The caller owns it. NULL without the library. */
json_t *qr_code_of(const char *text);
/* False outside of the code. */
bool qr_code_is_dark(const json_t *code, int x, int y);
/* Appends lines of black half blocks on white, whatever the terminal's colours are. */
void qr_code_print(struct buf *, const json_t *code);

#endif
