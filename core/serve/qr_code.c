#include "share_link.h"

#include <qrencode.h>

#include "net/shared_library.h"

#define QRENCODE_FUNCTIONS(X) X(QRcode_encodeString8bit) X(QRcode_free)

static struct {
	QRENCODE_FUNCTIONS(LIBRARY_MEMBER)
} qrencode;

bool qr_code_is_available(void)
{
	static const char *const names[] = { QRENCODE_FUNCTIONS(LIBRARY_NAME) NULL };
	return shared_library_load("libqrencode.so.4", names, &qrencode);
}

json_t *qr_code_of(const char *text)
{
	QRcode *code = qr_code_is_available() ? qrencode.QRcode_encodeString8bit(text, 0, QR_ECLEVEL_L) : NULL;
	if (!code)
		return NULL;
	json_t *rows = json_array();
	for (int y = 0; y < code->width; y++) {
		struct buf row = BUF_EMPTY;
		for (int x = 0; x < code->width; x++)
			buf_char(&row, code->data[y * code->width + x] & 1 ? '#' : ' ');
		json_array_append_new(rows, json_string(buf_cstr(&row)));
		buf_done(&row);
	}
	qrencode.QRcode_free(code);
	return rows;
}

bool qr_code_is_dark(const json_t *code, int x, int y)
{
	const json_t *row = y < 0 ? NULL : json_array_get(code, (size_t)y);
	return x >= 0 && (size_t)x < json_string_length(row) && json_string_value(row)[x] == '#';
}

void qr_code_print(struct buf *out, const json_t *code)
{
	static const char *const blocks[2][2] = { { " ", "\u2584" }, { "\u2580", "\u2588" } };
	int end = (int)json_array_size(code) + QR_MARGIN;
	for (int y = -QR_MARGIN; code && y < end; y += 2) {
		buf_str(out, "\033[38;5;16;48;5;231m");
		for (int x = -QR_MARGIN; x < end; x++)
			buf_str(out, blocks[qr_code_is_dark(code, x, y)][qr_code_is_dark(code, x, y + 1)]);
		buf_str(out, "\033[0m\n");
	}
}
