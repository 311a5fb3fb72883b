#include "export.h"

#include <stdlib.h>

#include "base/text.h"
#include "trace/byzantine_mark.h"
#include "trace/event_types.h"
#include "trace/rows.h"
#include "export_player.h"
#include "plot_svg.h"

extern const struct export_format export_json, export_shiviz, export_mermaid, export_svg, export_html,
	export_html_player, export_otlp, export_edn;

/* In the order of the help. */
const struct export_format *const export_formats[] = {
	&export_json,
	&export_shiviz,
	&export_mermaid,
	&export_svg,
	&export_plot,
	&export_html,
	&export_html_player,
	&export_otlp,
	&export_edn,
	NULL
};

const struct export_format *export_find(const char *name)
{
	for (const struct export_format *const *f = export_formats; *f; f++)
		if (strcmp((*f)->name, name) == 0)
			return *f;
	return NULL;
}

/* --- reading --- */

static int next_page(struct export *x, struct err *e)
{
	arena_done(&x->texts);
	arena_init(&x->texts);
	x->at = 0;
	x->page_n = store_page(x->run, x->next, x->page, EXPORT_PAGE, &x->texts, e);
	if (x->page_n > 0)
		x->next = x->page[x->page_n - 1].seq + 1;
	return x->page_n;
}

const struct event *export_next(struct export *x, struct err *e)
{
	if (x->at >= x->page_n && next_page(x, e) <= 0)
		return NULL;
	stored_links_set(&x->links, x->run, &x->page[x->at]);
	if (x->ask->redaction)
		redact_event(x->ask->redaction, &x->page[x->at], &x->texts);
	return &x->page[x->at++];
}

void export_rewind(struct export *x)
{
	x->at = x->page_n = 0;
	x->next = 1;
}

struct slice export_type(struct export *x, const struct event *e)
{
	struct slice *name = &x->types[e->type];
	if (e->type == 0)
		return SLICE("");
	if (!name->s)
		*name = store_type(x->run, e->type);
	return x->ask->redaction ? redact_type(x->ask->redaction, *name) : *name;
}

/* --- packets --- */

static struct packet_message *packet_of(const struct export *x, const struct event *e)
{
	uint64_t at = hash_table_get(&x->packet_of, e->msg, UINT64_MAX);
	return at == UINT64_MAX ? NULL : (struct packet_message *)(void *)x->packets.s + at;
}

/* A format meets a packet's sending before its loss, and its arrival without its body. So this pass comes first. */
static int read_packets(struct export *x, struct err *err)
{
	struct packet_message m, *sent;
	if (!store_has_packets(x->run))
		return 0;
	for (const struct event *e; (e = export_next(x, err));) {
		if (e->kind == EVENT_SEND && e->msg && rows_is_between_nodes(x->lanes, e) && packet_message_read(&m, e->text)) {
			hash_table_put(&x->packet_of, e->msg, x->packets.n / sizeof m);
			buf_add(&x->packets, &m, sizeof m);
		} else if (e->kind == EVENT_DROP && (sent = packet_of(x, e))) {
			sent->is_detail = packet_message_is_hidden(sent, e);
		}
	}
	export_rewind(x);
	return err->text[0] ? -1 : 0;
}

const struct packet_message *export_packet(const struct export *x, const struct event *e)
{
	return packet_of(x, e);
}

struct slice export_name(struct export *x, const struct event *e)
{
	const struct packet_message *m = packet_of(x, e);
	return m ? slice_of(m->label) : export_type(x, e);
}

void export_print_body(struct export *x, struct buf *b, const struct event *e)
{
	if (packet_of(x, e))
		buf_slice(b, export_name(x, e));
	else
		rows_print_body(b, e->text);
}

/* --- choosing --- */

bool export_words_have(const struct export_words *w, struct slice type, const struct packet_message *packet,
	const struct event *e)
{
	for (int i = 0; i < w->n; i++)
		if (slice_is(type, w->word[i]) || (packet && packet_message_has_type(packet, e, slice_of(w->word[i]))))
			return true;
	return false;
}

/* What happened to all stays in the record of one. */
static bool lane_wanted(const struct export *x, const struct event *e)
{
	if (x->ask->nodes.n == 0 || (e->src < 0 && e->dst < 0))
		return true;
	return (e->src >= 0 && x->lane[e->src]) || (e->dst >= 0 && x->lane[e->dst]);
}

/* A message by the type of its body, anything else by its kind; the frame of a run has no type, and stays. */
static bool type_wanted(struct export *x, const struct event *e)
{
	static const bool frame[EVENT_KIND_COUNT] = {
		[EVENT_FAULT] = true, [EVENT_NOTE] = true, [EVENT_VERDICT] = true, [EVENT_EXIT] = true,
	};
	if (x->ask->types.n == 0 || frame[e->kind])
		return true;
	struct slice type = slice_of(event_kind_name(e->kind));
	return export_words_have(&x->ask->types, e->msg ? export_type(x, e) : type, packet_of(x, e), e);
}

bool export_selects(struct export *x, const struct event *e)
{
	return e->t_ns >= x->ask->from_ns && e->t_ns <= x->ask->to_ns && lane_wanted(x, e) && type_wanted(x, e) &&
		!(x->ask->redaction && e->kind == EVENT_LOG);
}

bool export_wants(struct export *x, const struct event *e)
{
	const struct packet_message *m = packet_of(x, e);
	return export_selects(x, e) && !event_is_accounting(e) && !(m && m->is_detail && x->ask->types.n == 0);
}

bool export_takes(struct export *x)
{
	bool room = x->shown < x->most;
	*(room ? &x->shown : &x->left) += 1;
	return room;
}

/* --- saying --- */

static void say_send(struct export *x, struct buf *b, const struct event *e, bool receiving)
{
	buf_printf(b, receiving ? "receives from %s: " : "sends to %s: ", lane_name(x->lanes, receiving ? e->src : e->dst));
	export_print_body(x, b, e);
	if (event_mark(e))
		buf_printf(b, " (%s)", event_mark_text(e));
}

static void say_end(struct export *x, struct buf *b, const struct event *e)
{
	if (e->kind == EVENT_DROP)
		buf_printf(b, "to %s, %s: ", lane_name(x->lanes, e->dst), drop_text(e->why));
	else
		buf_printf(b, "receives from %s%s: ", lane_name(x->lanes, e->src), e->why ? " (duplicate)" : "");
	buf_slice(b, export_name(x, e));
}

/* The words before an event's own text; NULL: none. */
static const char *words_before(const struct event *e)
{
	static const char *const words[EVENT_KIND_COUNT] = {
		[EVENT_TIMER] = "timer ", [EVENT_LOG] = "log: ",
		[EVENT_LINT] = "note: ", [EVENT_VERDICT] = "verdict: ", [EVENT_READY] = "is ready ", [EVENT_PAUSE] = "paused ",
		[EVENT_RESUME] = "resumed ", [EVENT_KILL] = "killed ", [EVENT_SOCK] = "socket: ", [EVENT_FAULT] = "fault: ",
	};
	if (event_is_scripting(e) || event_is_probe(e))
		return event_is_probe(e) ? "set up by the test: " : "is played by the grader ";
	return e->kind == EVENT_ARM ? e->arg < 0 ? "cancels timer " : "sets timer " : words[e->kind];
}

static void say_local(struct buf *b, const struct event *e)
{
	const char *before = words_before(e);
	if (e->kind == EVENT_BAD)
		buf_printf(b, "%s: ", bad_text(e->why));
	else if (before)
		buf_str(b, before);
	if (event_is_report(e->kind))
		rows_print_body(b, e->text);
	else
		buf_slice(b, e->text);
	if (e->kind == EVENT_ARM && e->arg >= 0)
		buf_printf(b, " to %lld ms", (long long)e->arg);
}

void export_say(struct export *x, struct buf *b, const struct event *e, bool receiving)
{
	if (e->kind == EVENT_SEND || e->kind == EVENT_CALL || e->kind == EVENT_REPLY)
		say_send(x, b, e, receiving);
	else if (e->kind == EVENT_RECV || e->kind == EVENT_DROP)
		say_end(x, b, e);
	else
		say_local(b, e);
}

void export_add_xml(struct buf *b, struct slice s)
{
	while (s.n > 0) {
		struct slice before = s;
		int32_t c = text_next(&s);
		bool no_xml = c != '\n' && c != '\t' && (text_is_harmful(c) || (c & 0xfffe) == 0xfffe);
		switch (no_xml ? -1 : c) {
		case -1: buf_char(b, '?'); break;
		case '&': buf_str(b, "&amp;"); break;
		case '<': buf_str(b, "&lt;"); break;
		case '>': buf_str(b, "&gt;"); break;
		case '"': buf_str(b, "&quot;"); break;
		case '\'': buf_str(b, "&#39;"); break;
		default: buf_add(b, before.s, before.n - s.n);
		}
	}
}

void export_add_script_json(struct buf *b, struct slice json)
{
	struct buf safe = BUF_EMPTY;
	text_add_json(&safe, json);
	for (size_t i = 0; i < safe.n; i++)
		if (safe.s[i] == '<')
			buf_str(b, "\\u003c");
		else
			buf_char(b, safe.s[i]);
	buf_done(&safe);
}

/* --- writing --- */

void export_flush(struct export *x, size_t above)
{
	if (x->out.n > above) {
		fwrite(x->out.s, 1, x->out.n, x->file);
		x->out.n = 0;
	}
}

static int find_lanes(struct export *x, struct err *e)
{
	const struct export_words *w = &x->ask->nodes;
	for (int i = 0; i < w->n; i++) {
		int lane = lane_find(x->lanes, slice_of(w->word[i]));
		if (lane < 0) {
			struct buf nodes = BUF_EMPTY;
			lanes_print_nodes(&nodes, x->lanes);
			err_set(e, "--node: this run has no node or client \"%s\"; its nodes are %s", w->word[i], buf_cstr(&nodes));
			buf_done(&nodes);
			return -1;
		}
		x->lane[lane] = true;
	}
	return 0;
}

int export_run(const struct export_format *f, const struct export_ask *ask, struct store_run *run, FILE *file,
	uint64_t *shown, uint64_t *left, struct err *e)
{
	struct export *x = xcalloc(1, sizeof *x);
	*x = (struct export){ .ask = ask, .run = run, .lanes = store_lanes(run), .file = file, .next = 1,
		.most = ask->most ? ask->most : f->most, .packet_of.arena = &x->tables };
	arena_init(&x->texts);
	e->text[0] = '\0'; /* export_next says by it whether it failed */
	int rc = find_lanes(x, e) != 0 ? EXPORT_ASKED_WRONGLY : read_packets(x, e);
	if (rc == 0)
		rc = f->write(x, e);
	export_flush(x, 0);
	*shown = x->shown;
	*left = x->left;
	stored_links_done(&x->links);
	arena_done(&x->tables);
	buf_done(&x->packets);
	arena_done(&x->texts);
	buf_done(&x->out);
	free(x);
	return rc;
}
