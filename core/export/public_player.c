/* public_player.c - the player of a run, without anything that could reveal a node's source or its machine. */
#include <stdlib.h>

#include "base/json.h"
#include "base/out_of_memory.h"
#include "trace/fault.h"
#include "export_player.h"

#define WORD_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
#define PROTOCOL_WORDS \
	"type msg_id in_reply_to ok error code state role term apply show what cells at text tone settled"

enum { NAME_BYTES_MAX = 64 };

struct redaction {
	json_t *words; /* owned; maps each string that was met, or may be shown, to the one that is shown */
	size_t aliases;
	const char *script_key;
};

/* Jansson takes a key's length only from version 2.14 on, and Debian 11 has 2.13. */
static json_t *get_word(const struct redaction *r, struct slice word)
{
	char *key = xasprintf("%.*s", (int)word.n, word.s);
	json_t *shown = json_object_get(r->words, key);
	free(key);
	return shown;
}

/* Takes ownership of `shown`. */
static void set_word(struct redaction *r, struct slice word, json_t *shown)
{
	char *key = xasprintf("%.*s", (int)word.n, word.s);
	json_object_set_new_nocheck(r->words, key, shown);
	free(key);
}

static void allow_words(struct redaction *r, const char *text)
{
	for (size_t n; *text; text += n ? n : 1) {
		n = strspn(text, WORD_CHARACTERS);
		set_word(r, (struct slice){ text, n }, json_stringn(text, n));
	}
}

/* A learner's own name for a field or a message, such as "last_sent", may join the lesson's words. */
static bool joins_words(const struct redaction *r, struct slice name)
{
	const char *joint = memrchr(name.s, '_', name.n);
	const char *shown = json_string_value(get_word(r, name));
	if (shown || !joint)
		return shown && slice_is(name, shown);
	size_t n = (size_t)(joint - name.s);
	return name.n <= NAME_BYTES_MAX && joins_words(r, (struct slice){ name.s, n }) &&
		joins_words(r, (struct slice){ joint + 1, name.n - n - 1 });
}

/* Borrowed from r->words. The first decision stands, because a client may send a node's own string back to it. */
static json_t *shown_string(struct redaction *r, struct slice s, bool is_public)
{
	if (!get_word(r, s))
		set_word(r, s, is_public ? json_stringn_nocheck(s.s, s.n) : json_sprintf("#%zu", ++r->aliases));
	return get_word(r, s);
}

static json_t *redact_json(struct redaction *r, json_t *value, bool is_from_client)
{
	if (json_is_string(value)) {
		struct slice s = { json_string_value(value), json_string_length(value) };
		bool is_numbers = strspn(s.s, "n0123456789 ,:=-") == s.n; /* or names of nodes, as in "n1:7" */
		return json_incref(shown_string(r, s, is_from_client || is_numbers));
	}
	json_t *copy = json_is_object(value) ? json_object() : json_is_array(value) ? json_array() : json_incref(value);
	json_t *member;
	const char *key;
	size_t i;
	json_array_foreach(value, i, member)
		json_array_append_new(copy, redact_json(r, member, is_from_client));
	json_object_foreach(value, key, member) {
		bool is_public = is_from_client || !key[strspn(key, "n0123456789")] || joins_words(r, slice_of(key));
		const char *shown = json_string_value(shown_string(r, slice_of(key), is_public));
		json_object_set_new_nocheck(copy, shown, redact_json(r, member, is_from_client));
	}
	return copy;
}

struct slice redact_type(struct redaction *r, struct slice type)
{
	return slice_of(json_string_value(shown_string(r, type, joins_words(r, type))));
}

static struct slice redact_body(struct redaction *r, const struct event *e, bool is_from_client, struct arena *a)
{
	struct buf b = BUF_EMPTY;
	json_t *body = json_read(e->text, &(struct err){ "" });
	struct slice type = slice_of(json_text(body, "type"));
	shown_string(r, type, is_from_client || joins_words(r, type)); /* it is a name, although it is a value here */
	json_t *shown = body ? redact_json(r, body, is_from_client) : json_object();
	json_print(&b, shown);
	struct slice text = arena_copy(a, buf_as_slice(&b));
	json_decref(shown);
	json_decref(body);
	buf_done(&b);
	return text;
}

/* The text of other faults may name a file, a timer or a message type. */
static struct slice redact_fault(const struct event *e)
{
	const struct fault_info *f = fault_info((int)e->arg);
	bool takes_number = f->takes == FAULT_TAKES_PERCENT || f->takes == FAULT_TAKES_LATENCY || f->flags & FAULT_CLOCK;
	return takes_number || f->takes == FAULT_TAKES_NOTHING ? e->text : slice_of(f->title);
}

void redact_event(struct redaction *r, struct event *e, struct arena *a)
{
	switch (e->kind) {
	case EVENT_CALL: case EVENT_SEND: case EVENT_REPLY: case EVENT_STATE: case EVENT_APPLY: case EVENT_SHOW:
		e->text = redact_body(r, e, e->kind == EVENT_CALL, a);
		break;
	case EVENT_FAULT:
		e->text = redact_fault(e);
		break;
	case EVENT_SOCK: /* "c1 received 8 bytes", without those */
		e->text.n = strcspn(arena_copy(a, e->text).s, ":\"");
		break;
	case EVENT_RECV: case EVENT_DROP: case EVENT_TIMER: case EVENT_START: case EVENT_READY: case EVENT_EXIT:
	case EVENT_KILL: case EVENT_PAUSE: case EVENT_RESUME:
		e->text = SLICE("");
		break;
	default:
		*e = (struct event){ .seq = e->seq, .t_ns = e->t_ns, .kind = EVENT_LOG, .src = LANE_NONE, .dst = LANE_NONE };
	}
}

static int write_player(struct export *x, struct err *e)
{
	for (int i = 0; i < lanes_count(x->lanes); i++)
		allow_words(x->ask->redaction, lane_name(x->lanes, i));
	player_add(x, x->ask->redaction->script_key, &x->left, e);
	return e->text[0] ? -1 : 0;
}

int public_player_add(struct buf *page, const char *run_file, const char *lesson, const char *key, struct err *e)
{
	struct store_run *run = store_open(run_file, e);
	if (!run)
		return -1;
	struct redaction r = { .words = json_object(), .script_key = key };
	allow_words(&r, lesson);
	allow_words(&r, PROTOCOL_WORDS);
	char *html = NULL;
	size_t n = 0;
	FILE *memory = open_memstream(&html, &n);
	if (!memory)
		out_of_memory();
	const struct export_ask ask = { .to_ns = INT64_MAX, .redaction = &r };
	int rc = export_run(&(struct export_format){ .write = write_player }, &ask, run, memory, &(uint64_t){ 0 },
		&(uint64_t){ 0 }, e);
	fclose(memory);
	buf_add(page, html, n);
	free(html);
	json_decref(r.words);
	store_close(run);
	return rc;
}
