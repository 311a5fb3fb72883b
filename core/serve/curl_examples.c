#include "served_requests.h"

#include <ctype.h>

#include "judge/play/live/request_examples.h"
#include "audience.h"

/* It needs no quoting, and a form does not change its type. */
static bool fits_form(const json_t *value)
{
	const char *text = json_string_value(value);
	if (!text)
		return json_is_integer(value) || json_is_boolean(value);
	for (const char *c = text; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("-_./", *c))
			return false;
	return !json_valid(slice_of(text), &(size_t){ 0 });
}

static bool all_fit_form(json_t *fields)
{
	const char *name;
	json_t *value;
	json_object_foreach(fields, name, value)
		if (!fits_form(value))
			return false;
	return true;
}

static void print_form_options(struct buf *out, json_t *fields)
{
	const char *name;
	json_t *value;
	json_object_foreach(fields, name, value) {
		buf_printf(out, " -d %s=", name);
		if (json_is_string(value))
			buf_str(out, json_string_value(value));
		else
			json_print(out, value);
	}
}

static void print_json_option(struct buf *out, const json_t *fields)
{
	struct buf json = BUF_EMPTY;
	json_print(&json, fields);
	buf_str(out, " -d '");
	for (const char *c = buf_cstr(&json); *c; c++)
		buf_slice(out, *c == '\'' ? SLICE("\\u0027") : (struct slice){ c, 1 });
	buf_char(out, '\'');
	buf_done(&json);
}

/* Without an example, the command lists the requests. */
static void print_curl(struct buf *out, const struct served_requests *s, const json_t *example, const char *host)
{
	const char *type = json_text(example, "type");
	json_t *fields = json_get(example, "fields");
	bool needs_method = example && json_object_size(fields) == 0 && !served_has_use(s, type, CALL_READS);
	buf_printf(out, "curl %s%s/%s", needs_method ? "-X POST " : "", host, type);
	if (all_fit_form(fields))
		print_form_options(out, fields);
	else
		print_json_option(out, fields);
}

bool example_has_server(const struct served_requests *s, const json_t *example)
{
	for (int node = 0; node < play_nodes(s->play); node++)
		if (request_is_served_by(example, node))
			return true;
	return false;
}

/* One of its values comes from the reply to another request. */
static bool needs_earlier_reply(const json_t *example)
{
	const char *name;
	json_t *source;
	json_object_foreach(json_get(example, "sources"), name, source)
		if (*json_string_value(source) == '$')
			return true;
	return false;
}

/* Requests that reconfigure the cluster make a poor start. */
bool example_suits_a_start(const struct served_requests *s, const json_t *example)
{
	return example_has_server(s, example) && !needs_earlier_reply(example) &&
		visitor_may_send(s, json_text(example, "type"));
}

/* It reads the state, and the other request has all of its fields. */
static bool reads_back(const struct served_requests *s, const json_t *read, const json_t *write)
{
	const char *name, *type = json_text(read, "type");
	json_t *value, *fields = json_get(read, "fields");
	json_object_foreach(fields, name, value)
		if (!json_get(json_get(write, "fields"), name))
			return false;
	return json_object_size(fields) > 0 && served_has_use(s, type, CALL_READS) &&
		!served_has_use(s, type, CALL_NOT_POLLED);
}

/* A copy that reads what the first example has written, if it can. The caller owns it. */
static json_t *copy_to_follow(const struct served_requests *s, const json_t *example, const json_t *first)
{
	json_t *copy = json_deep_copy(example);
	if (reads_back(s, copy, first))
		json_object_update_existing(json_get(copy, "fields"), json_get(first, "fields"));
	return copy;
}

static int merit_as_first(const struct served_requests *s, const json_t *example)
{
	const char *type = json_text(example, "type");
	return served_has_use(s, type, CALL_READS) ? 0 : 1 + served_has_use(s, type, CALL_FIRST);
}

static int merit_as_second(const struct served_requests *s, const json_t *example, const json_t *first)
{
	const char *type = json_text(example, "type");
	if (!served_has_use(s, type, CALL_READS))
		return 0;
	return 1 + !served_has_use(s, type, CALL_NOT_POLLED) + 2 * reads_back(s, example, first);
}

/* The best example to follow `first`, or to begin with if that is NULL. NULL if there is none. */
static const json_t *choose_example(const struct served_requests *s, const json_t *first)
{
	const json_t *best = NULL;
	int best_merit = -1;
	const char *type;
	json_t *example;
	json_object_foreach(s->examples, type, example) {
		int merit = first ? merit_as_second(s, example, first) : merit_as_first(s, example);
		if (example == first || !example_suits_a_start(s, example) || merit <= best_merit)
			continue;
		best = example;
		best_merit = merit;
	}
	return best;
}

const json_t *example_to_begin_with(const struct served_requests *s)
{
	return choose_example(s, NULL);
}

static void append_curl(json_t *commands, const struct served_requests *s, const json_t *example, const char *host)
{
	struct buf command = BUF_EMPTY;
	print_curl(&command, s, example, host);
	json_array_append_new(commands, json_string(buf_cstr(&command)));
	buf_done(&command);
}

json_t *curl_first_commands(const struct served_requests *s, const char *host)
{
	const json_t *first = example_to_begin_with(s);
	json_t *second = copy_to_follow(s, choose_example(s, first), first), *commands = json_array();
	if (first)
		append_curl(commands, s, first, host);
	append_curl(commands, s, second, host);
	json_decref(second);
	return commands;
}

static void print_index_entry(struct buf *out, const struct served_requests *s, const json_t *example, const char *host)
{
	const char *type = json_text(example, "type");
	const struct call *call = served_call(s, type);
	buf_printf(out, "\n%s\n", call ? call->ask : type);
	if (call && call->says)
		buf_printf(out, "  %s\n", call->says);
	buf_str(out, "  ");
	if (served_has_use(s, type, CALL_ONCE) && json_get(example, "sent"))
		buf_printf(out, "This cluster has had it already. A node that needs it takes POST /NODE/%s.", type);
	else
		print_curl(out, s, example, host);
	buf_char(out, '\n');
}

/* A read that comes before the write whose key it has would find nothing, so it waits for its turn. */
void curl_print_index(struct buf *out, const struct served_requests *s, const char *host, bool is_shared)
{
	const json_t *first = example_to_begin_with(s);
	const char *type;
	json_t *example;
	struct buf waiting = BUF_EMPTY;
	bool has_written = false;
	buf_printf(out, "POST /TYPE sends a request to the cluster, and POST /%s/TYPE to one node.\n"
		"The body is a form or a JSON object. See `dlab guide serving`.\n", play_node_name(s->play, 0));
	json_object_foreach(s->examples, type, example) {
		if (!example_has_server(s, example) || (is_shared && !visitor_may_send(s, type)))
			continue;
		json_t *copy = copy_to_follow(s, example, first);
		print_index_entry(!has_written && reads_back(s, example, first) ? &waiting : out, s, copy, host);
		json_decref(copy);
		has_written |= example == first;
	}
	buf_str(out, buf_cstr(&waiting));
	buf_done(&waiting);
}
