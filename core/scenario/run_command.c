#include "run_command.h"

#include <stdlib.h>

#include "trace/call_origin.h"
#include "trace/event.h"

struct slice line_trim(struct slice s)
{
	while (s.n && (s.s[0] == ' ' || s.s[0] == '\t'))
		s = (struct slice){ s.s + 1, s.n - 1 };
	while (s.n && (s.s[s.n - 1] == ' ' || s.s[s.n - 1] == '\t' || s.s[s.n - 1] == '\r'))
		s.n--;
	return s;
}

struct slice line_take_word(struct slice *line)
{
	*line = line_trim(*line);
	if (line->n == 0) /* its pointer may be NULL */
		return *line;
	size_t n = 0;
	while (n < line->n && line->s[n] != ' ' && line->s[n] != '\t')
		n++;
	struct slice word = { line->s, n };
	*line = line_trim((struct slice){ line->s + n, line->n - n });
	return word;
}

json_t *run_take_value(struct slice *line)
{
	json_error_t e;
	json_t *value = json_loadb(line->s, line->n, JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK | JSON_REJECT_DUPLICATES, &e);
	size_t end = value ? (size_t)e.position : 0;
	if (value && (end == line->n || line->s[end] == ' ')) {
		*line = line_trim((struct slice){ line->s + end, line->n - end });
		return value;
	}
	json_decref(value);
	struct slice word = line_take_word(line);
	return json_stringn(word.s, word.n); /* NULL when it is not UTF-8 */
}

/* "echo echo=hi times=3" */
static json_t *short_body(struct slice line, struct err *e)
{
	struct slice type = line_take_word(&line);
	json_t *body = json_object();
	if (json_object_set_new(body, "type", json_stringn(type.s, type.n)) != 0)
		err_set(e, "the request is not valid UTF-8");
	while (line.n && !e->text[0]) {
		const char *equals = memchr(line.s, '=', line.n);
		size_t n = equals ? (size_t)(equals - line.s) : 0;
		if (n == 0 || memchr(line.s, ' ', n)) {
			err_set(e, "expected name=value pairs after the type, as in `n1 echo echo=hi`, but found \"%.*s\"",
				line.n > 40 ? 40 : (int)line.n, line.s);
			break;
		}
		char *key = xasprintf("%.*s", (int)n, line.s);
		line = (struct slice){ line.s + n + 1, line.n - n - 1 };
		if (json_object_set_new(body, key, run_take_value(&line)) != 0)
			err_set(e, "the request is not valid UTF-8");
		free(key);
	}
	return body;
}

static void check_size(const json_t *body, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_print(&text, body);
	if (text.n > RUN_REQUEST_BYTES)
		err_set(e, "the request is too long: it has %zu bytes as JSON, and the limit is %d", text.n, RUN_REQUEST_BYTES);
	buf_done(&text);
}

json_t *run_request_parse(struct slice line, const char *node, struct err *e)
{
	e->text[0] = '\0';
	json_t *body = line.n && line.s[0] == '{' ? json_read(line, e) : line.n ? short_body(line, e) : NULL;
	if (!line.n)
		err_set(e, "expected a request, as in `%s echo echo=hi`", node);
	else if (!body)
		err_wrap(e, "the request is not valid JSON");
	else if (!e->text[0] && !json_is_string(json_get(body, "type")))
		err_set(e, "a request needs a \"type\" string");
	else if (!e->text[0])
		check_size(body, e);
	if (!e->text[0])
		return body;
	json_decref(body);
	return NULL;
}

bool run_is_send(struct slice word)
{
	return slice_is(word, "send") || slice_is(word, "request");
}

bool run_is_fault(struct slice word)
{
	return typed_verb_find(word) && !run_is_send(word);
}

bool run_is_live_only(struct slice word)
{
	return slice_is(word, "lie") || slice_is(word, "load");
}

bool run_is_disk_fault(struct slice word)
{
	return fault_is_of_disks(fault_kind_find(word));
}

int run_lie_parse(const struct lanes *l, struct slice rest, lane_set *who, struct slice *test, struct err *e)
{
	struct slice nodes = line_take_word(&rest);
	struct fault f[2];
	*who = 0;
	*test = line_take_word(&rest);
	if (slice_is(nodes, "off") && !test->n)
		return 0;
	char *as_fault = xasprintf("pause %.*s", SLICE_ARG(nodes));
	if (fault_parse(l, slice_of(as_fault), f, e) == 1 && !rest.n)
		*who = f->from & lanes_all_nodes(l);
	free(as_fault);
	return *who ? 0 : err_set(e, "lie takes nodes from %s, and optionally a test; or \"off\"", lanes_node_list(l).s);
}

bool run_percent_parse(struct slice word, int *percent)
{
	int64_t value;
	word.n -= word.n && word.s[word.n - 1] == '%';
	if (!word.n || !slice_int(word, &value) || value < 0 || value > 100)
		return false;
	*percent = (int)value;
	return true;
}

static int take_load_clients(struct slice word, struct load_command *load, struct err *e)
{
	int64_t clients;
	if (!slice_int(word, &clients) || clients < 1 || clients > LOAD_CLIENTS_MAX)
		return err_set(e, "load takes 1 to %d clients; `load off` stops them", LOAD_CLIENTS_MAX);
	load->clients = (int)clients;
	return 0;
}

static int take_load_rate(struct slice number, struct load_command *load, struct err *e)
{
	int64_t rate;
	if (!slice_int(number, &rate) || rate < 1 || rate > LOAD_RATE_MAX)
		return err_set(e, "load takes a whole rate from 1/s to %d/s; `load off` stops it", LOAD_RATE_MAX);
	load->rate = (int)rate;
	load->clients = LOAD_CLIENTS_MAX;
	return 0;
}

/* In any order. As the last word, `reads`, `hot` or `clients` is the name of a test. */
static int take_load_options(struct slice *words, struct load_command *load, struct err *e)
{
	while (words->n) {
		struct slice rest = *words, word = line_take_word(&rest);
		int *percent = slice_is(word, "reads") ? &load->reads_percent : &load->hot_percent;
		bool is_share = rest.n && load->clients && (slice_is(word, "reads") || slice_is(word, "hot"));
		bool is_count = rest.n && load->rate && slice_is(word, "clients");
		if (is_share && !run_percent_parse(line_take_word(&rest), percent))
			return err_set(e, "%.*s takes a whole percentage, as in `load 16 %.*s 50%%`", SLICE_ARG(word),
				SLICE_ARG(word));
		if (is_count && take_load_clients(line_take_word(&rest), load, e) != 0)
			return -1;
		if (!is_share && !is_count) {
			if (load->test.n)
				return 0;
			load->test = word;
		}
		*words = rest;
	}
	return 0;
}

int run_load_parse(struct slice words, struct load_command *load, struct err *e)
{
	struct slice first = line_take_word(&words);
	bool is_rate = first.n > 2 && memcmp(first.s + first.n - 2, "/s", 2) == 0;
	*load = (struct load_command){ .reads_percent = -1, .hot_percent = -1 };
	if (is_rate && take_load_rate((struct slice){ first.s, first.n - 2 }, load, e) != 0)
		return -1;
	if (first.n && slice_int(first, &(int64_t){ 0 }) && take_load_clients(first, load, e) != 0)
		return -1;
	load->is_on = load->clients || slice_is(first, "on");
	if (load->is_on && take_load_options(&words, load, e) != 0)
		return -1;
	if (words.n || (!load->is_on && !slice_is(first, "off")))
		return err_set(e, "load takes on, off, a number of clients or a rate, as in `load 16`, `load 500/s` or "
			"`load 16 reads 90%% hot 50%%`; a test may follow");
	return 0;
}

struct load_command run_load_of(struct slice line)
{
	struct load_command load;
	struct err ignored;
	bool is_load = slice_is(line_take_word(&line), "load") && run_load_parse(line, &load, &ignored) == 0;
	return is_load ? load : (struct load_command){ 0 };
}

bool run_is_load_on(struct slice line)
{
	return run_load_of(line).is_on;
}

int run_command_check(const struct lanes *l, struct slice line, bool sockets, struct err *e)
{
	struct slice rest = line, word = line_take_word(&rest);
	struct fault faults[RUN_FAULTS_MAX];
	lane_set liars;
	if (slice_is(word, "lie"))
		return run_lie_parse(l, rest, &liars, &word, e);
	if (slice_is(word, "load") && sockets)
		return err_set(e, "load needs nodes that take JSON requests");
	if (slice_is(word, "load"))
		return run_load_parse(rest, &(struct load_command){ 0 }, e);
	if (run_is_fault(word))
		return run_fault_parse(l, line, faults, e) < 0 ? -1 : 0;
	if (run_is_send(word))
		word = line_take_word(&rest);
	if (sockets && slice_is(word, "all"))
		return err_set(e, "with sockets, send to one node at a time");
	if (!slice_is(word, "all") && !lane_is_node(l, lane_find(l, word)))
		return err_set(e, "\"%.*s\" is neither a node (%s) nor a command", word.n > 40 ? 40 : (int)word.n, word.s,
			lanes_node_list(l).s);
	if (sockets)
		return 0;
	json_t *body = run_request_parse(rest, lane_name(l, 0), e);
	int rc = body ? 0 : -1;
	json_decref(body);
	return rc;
}

struct slice run_command_of(const struct event *e)
{
	const size_t mark = sizeof RUN_COMMAND_MARK - 1;
	if (e->kind != EVENT_NOTE || e->src >= 0 || e->text.n <= mark || memcmp(e->text.s, RUN_COMMAND_MARK, mark) != 0)
		return SLICE_NONE;
	return (struct slice){ e->text.s + mark, e->text.n - mark };
}
