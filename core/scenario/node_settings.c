#include "node_settings.h"

#include <ctype.h>
#include <stdlib.h>

#include "trace/canon.h"
#include "trace/proto.h"
#include "verdict/body_text.h"
#include "run_command.h"
#include "scenario_syntax.h"

static size_t name_length(struct slice text)
{
	size_t n = 0;
	while (n < text.n && (isalnum((unsigned char)text.s[n]) || text.s[n] == '_' || text.s[n] == '-'))
		n++;
	return n;
}

static bool is_switch(struct slice word)
{
	return slice_is(word, "on") || slice_is(word, "off");
}

int node_settings_parse(json_t *config, struct slice text, struct err *e)
{
	for (text = line_trim(text); text.n;) {
		struct slice name = { text.s, name_length(text) };
		if (!name.n || name.n + 1 >= text.n || text.s[name.n] != '=' || text.s[name.n + 1] == ' ')
			return err_set(e, "expected NAME=VALUE, but found \"%.*s\"", QUOTED(text));
		text = (struct slice){ text.s + name.n + 1, text.n - name.n - 1 };
		struct slice rest = text;
		json_t *value = is_switch(line_take_word(&rest)) ? json_boolean(slice_is(line_take_word(&text), "on")) :
			run_take_value(&text);
		char *key = xasprintf("%.*s", SLICE_ARG(name));
		int rc = json_object_set_new(config, key, value);
		free(key);
		if (rc != 0)
			return err_set(e, "the value of %.*s is not valid UTF-8", QUOTED(name));
	}
	return 0;
}

/* A string loses its quotes if it is then read as the same string. */
static struct slice written_value(struct slice value)
{
	if (slice_is(value, "true") || slice_is(value, "false"))
		return slice_of(value.s[0] == 't' ? "on" : "off");
	if (value.n < 3 || value.s[0] != '"')
		return value;
	struct slice word = { value.s + 1, value.n - 2 };
	return name_length(word) == word.n && !is_switch(word) && !json_valid(word, NULL) ? word : value;
}

void node_settings_print(struct buf *b, struct slice config)
{
	struct slice key, value;
	size_t start = b->n;
	if (!body_is_object(config))
		return;
	for (size_t pos = 0; json_member_next(config, &pos, &key, &value);) {
		value = written_value(value);
		buf_printf(b, "%s%.*s=%.*s", b->n > start ? " " : "", SLICE_ARG(key), SLICE_ARG(value));
	}
}

struct slice node_settings_of_run(struct slice options)
{
	struct slice config = body_is_object(options) ? json_member(options, "config") : SLICE_NONE;
	return body_is_object(config) ? config : SLICE_NONE;
}
