#include "language.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/files.h"

enum { SOURCE_BYTES_MAX = 1 << 20 };

static bool read_text(const char *root, const char *name, struct buf *text)
{
	char *path = xasprintf("%s/%s", root, name);
	bool ok = file_read(path, SOURCE_BYTES_MAX, text, &(struct err){ "" }) == 0;
	buf_cstr(text);
	free(path);
	return ok;
}

bool commonjs_is_used(const char *root)
{
	struct buf manifest = BUF_EMPTY, sdk = BUF_EMPTY;
	json_t *doc = read_text(root, "package.json", &manifest) ?
		json_read(buf_as_slice(&manifest), &(struct err){ "" }) : NULL;
	bool used = doc ? strcmp(json_get_string(doc, "type", ""), "module") != 0 :
		read_text(root, "dlab.js", &sdk) && strstr(sdk.s, "\nmodule.exports = ");
	json_decref(doc);
	buf_done(&manifest);
	buf_done(&sdk);
	return used;
}

static void convert_line(struct buf *out, const char *line, bool *is_strict)
{
	char name[64], from[64];
	if (sscanf(line, "import * as %63s from \"%63[^\"]", name, from) == 2 ||
		sscanf(line, "import %63s from \"%63[^\"]", name, from) == 2) {
		buf_printf(out, "%sconst %s = require(\"%s\");\n", *is_strict ? "" : "\"use strict\";\n\n", name, from);
		*is_strict = true;
	} else if (sscanf(line, "import {%63[^}]} from \"%63[^\"]", name, from) == 2) {
		buf_printf(out, "const {%s} = require(\"%s\");\n", name, from);
	} else if (strncmp(line, "export {", strlen("export {")) == 0) {
		buf_printf(out, "module.exports = %s\n", line + strlen("export "));
	} else {
		buf_printf(out, "%s\n", line);
	}
}

int commonjs_convert(const char *path, struct err *e)
{
	struct buf text = BUF_EMPTY, out = BUF_EMPTY;
	bool is_strict = false;
	int rc = file_read(path, SOURCE_BYTES_MAX, &text, e);
	buf_cstr(&text);
	for (char *rest = text.s; rc == 0 && rest && *rest;)
		convert_line(&out, strsep(&rest, "\n"), &is_strict);
	if (rc == 0)
		rc = file_replace(path, buf_as_slice(&out), e);
	buf_done(&text);
	buf_done(&out);
	return rc;
}
