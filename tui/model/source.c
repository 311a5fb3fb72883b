#include "source.h"

#include <stdlib.h>

#include "base/owner.h"
#include "serve/serve_options.h"
#include "trace/rows.h"
#include "trace/store/stored_links.h"
#include "verdict/live_report.h"
#include "verdict/verdict_text.h"
#include "event_stacks.h"

enum { METAS_MAX = 32, IDLE_LOOK = 8, SELECT_SPAN = 1024, HINTS = 4 * SOURCE_PAGES, LINK_AHEAD = 16384 };

struct page {
	uint64_t first;      /* seq of its first event; 0: free */
	uint64_t used;       /* when it was last wanted */
	int n;
	struct event event[SOURCE_PAGE];
	struct arena arena;  /* owned; the texts */
};

struct source {
	char *path;             /* owned */
	struct store_run *run;  /* owned */
	struct lanes lanes;     /* a copy, because readers keep the pointer and `run` is replaced when a live run ends */
	uint64_t count, clock;
	uint64_t hidden;        /* events after `count`, which readers do not see yet */
	int64_t reached_ns;
	bool finished, cut_off;
	bool has_packets, knows_packets;
	unsigned idle;          /* refreshes that found nothing new */
	uint64_t evidence[SOURCE_EVIDENCE];
	size_t evidence_n;
	struct observed_failure failure;
	struct stored_links links;
	json_t *verdict;        /* owned */
	json_t *live_report;    /* owned; or NULL */
	size_t live_report_length;
	struct slice type[TYPES_MAX]; /* borrowed from run; without s: not asked yet */
	struct { const char *key; const char *value; } meta[METAS_MAX]; /* likewise */
	size_t metas;
	json_t *serving;        /* owned; or NULL */
	int64_t serving_read_ns;
	json_t *call_stacks;    /* owned; NULL: not read yet */
	struct page page[SOURCE_PAGES];
	uint16_t hint[HINTS];   /* by a page's number modulo HINTS: its likely index in `page` */
};

/* A violation takes the place of a test's verdict. True if the report has changed. */
static bool read_live_report(struct source *s)
{
	size_t length = store_meta_length(s->run, STORE_LIVE_REPORT);
	if (length == s->live_report_length)
		return false;
	s->live_report_length = length;
	json_decref(s->live_report);
	s->live_report = live_report_of(s->run);
	json_t *violation = json_get(s->live_report, "violation"), *evidence = json_get(violation, "evidence");
	if (!violation)
		return true;
	json_decref(s->verdict);
	s->verdict = json_incref(violation);
	s->failure = observed_failure_of(s->run);
	for (s->evidence_n = 0; s->evidence_n < json_array_size(evidence) && s->evidence_n < SOURCE_EVIDENCE;) {
		s->evidence[s->evidence_n] = (uint64_t)json_integer_value(json_array_get(evidence, s->evidence_n));
		s->evidence_n++;
	}
	return true;
}

/* True if it has changed. Reads are spaced out, because each one stays in the reader's memory. */
static bool read_serving(struct source *s)
{
	if (clock_ns() - s->serving_read_ns < NS_PER_S / 4)
		return false;
	json_t *before = s->serving;
	s->serving_read_ns = clock_ns();
	s->serving = json_loads(store_meta_get(s->run, STORE_SERVING).s, 0, NULL);
	bool has_changed = s->serving && !json_equal(before, s->serving);
	json_decref(before);
	return has_changed;
}

const json_t *source_serving(const struct source *s)
{
	return s->serving;
}

static void read_state(struct source *s)
{
	s->finished = slice_is(store_meta_get(s->run, STORE_STATE), "finished");
	struct slice writer = store_meta_get(s->run, STORE_WRITER); /* an older file does not say */
	s->cut_off = !s->finished && writer.n && owner_is_dead(writer.s);
	read_live_report(s);
	if (!s->finished || json_get(s->live_report, "violation"))
		return;
	s->evidence_n = store_evidence(s->run, s->evidence, SOURCE_EVIDENCE);
	s->failure = observed_failure_of(s->run);
	s->verdict = verdict_of_run_file(s->run);
}

struct source *source_open(const char *path, struct err *e)
{
	struct store_run *run = store_open(path, e);
	if (!run)
		return NULL;
	struct source *s = xcalloc(1, sizeof *s);
	s->run = run;
	s->lanes = *store_lanes(run);
	s->path = xstrdup(path);
	read_state(s);
	s->reached_ns = store_reached_ns(run);
	s->count = store_events(run);
	return s;
}

static void page_free(struct page *p)
{
	if (p->first)
		arena_done(&p->arena);
	p->first = 0;
}

static void forget_pages(struct source *s)
{
	for (int i = 0; i < SOURCE_PAGES; i++)
		page_free(&s->page[i]);
}

void source_close(struct source *s)
{
	if (!s)
		return;
	forget_pages(s);
	json_decref(s->serving);
	json_decref(s->call_stacks);
	json_decref(s->verdict);
	json_decref(s->live_report);
	stored_links_done(&s->links);
	store_close(s->run);
	free(s->path);
	free(s);
}

/* A file that is finished gets its place by a rename, and what was kept of it is then at the old
 * name: it is opened again. */
static void reopen(struct source *s)
{
	struct err ignored;
	struct store_run *again = store_open(s->path, &ignored);
	if (!again)
		return;
	store_close(s->run);
	s->run = again;
	s->lanes = *store_lanes(again);
	s->metas = 0;
	memset(s->type, 0, sizeof s->type);
	forget_pages(s);
}

bool source_refresh(struct source *s)
{
	if (s->finished || s->cut_off || s->hidden)
		return false;
	s->reached_ns = store_reached_ns(s->run); /* before the events, which then are all there */
	bool has_new_report = read_live_report(s);
	has_new_report |= read_serving(s);
	uint64_t before = s->count, count = store_events(s->run);
	s->idle = count > before ? 0 : s->idle + 1;
	if (s->idle % IDLE_LOOK == 1) { /* each look stays in the reader's memory */
		read_state(s);
		if (s->finished)
			reopen(s);
		if (source_finished(s))
			count = store_events(s->run);
	}
	s->count = count > before ? count : before;
	for (int i = 0; i < SOURCE_PAGES; i++) /* one that was not full may have more now */
		if (s->page[i].first && s->page[i].n < SOURCE_PAGE)
			page_free(&s->page[i]);
	return s->count > before || source_finished(s) || has_new_report;
}

const char *source_path(const struct source *s)
{
	return s->path;
}

struct store_run *source_run(struct source *s)
{
	return s->run;
}

const struct lanes *source_lanes(const struct source *s)
{
	return &s->lanes;
}

uint64_t source_count(const struct source *s)
{
	return s->count;
}

bool source_finished(const struct source *s)
{
	return (s->finished || s->cut_off) && !s->hidden;
}

bool source_cut_off(const struct source *s)
{
	return s->cut_off;
}

int64_t source_end_ns(struct source *s)
{
	const struct event *last = source_at(s, s->count);
	return last ? last->t_ns : 0;
}

int64_t source_reached_ns(const struct source *s)
{
	return s->reached_ns;
}

static struct page *find_page(struct source *s, uint64_t first)
{
	struct page *oldest = &s->page[0];
	for (int i = 0; i < SOURCE_PAGES; i++) {
		struct page *p = &s->page[i];
		if (p->first == first)
			return p;
		if (!p->first || (oldest->first && p->used < oldest->used))
			oldest = p;
	}
	page_free(oldest);
	return oldest;
}

static void read_page(struct source *s, struct page *p, uint64_t first)
{
	struct err ignored;
	arena_init(&p->arena);
	p->first = first;
	int n = store_page(s->run, first, p->event, SOURCE_PAGE, &p->arena, &ignored);
	p->n = n < 0 ? 0 : n;
}

const struct event *source_at(struct source *s, uint64_t seq)
{
	if (seq == 0 || seq > s->count)
		return NULL;
	uint64_t number = (seq - 1) / SOURCE_PAGE, first = number * SOURCE_PAGE + 1;
	uint16_t *hint = &s->hint[number % HINTS];
	struct page *p = s->page[*hint].first == first ? &s->page[*hint] : find_page(s, first);
	if (p->first != first)
		read_page(s, p, first);
	*hint = (uint16_t)(p - s->page);
	p->used = ++s->clock;
	if (seq - first >= (uint64_t)p->n)
		return NULL;
	stored_links_set(&s->links, s->run, &p->event[seq - first]);
	return &p->event[seq - first];
}

const struct event *source_sent(struct source *s, const struct event *e)
{
	if ((e->kind != EVENT_RECV && e->kind != EVENT_DROP) || e->cause >= e->seq)
		return NULL;
	const struct event *sent = source_at(s, e->cause);
	return sent && sent->msg == e->msg ? sent : NULL;
}

const struct event *source_sent_of(void *source, const struct event *e)
{
	return source_sent(source, e);
}

struct slice source_body(struct source *s, const struct event *e)
{
	if (e->text.n)
		return e->text;
	const struct event *sent = source_sent(s, e);
	return sent ? sent->text : SLICE_NONE;
}

bool source_has_packets(struct source *s)
{
	if (!s->knows_packets) {
		s->has_packets = store_has_packets(s->run);
		s->knows_packets = s->count > 0;
	}
	return s->has_packets;
}

bool source_packet(struct source *s, const struct event *e, struct packet_message *m)
{
	return rows_is_between_nodes(&s->lanes, e) && source_has_packets(s) && packet_message_read(m, source_body(s, e));
}

uint64_t source_seek(struct source *s, int64_t t_ns)
{
	uint64_t lo = 0, hi = s->count;
	while (lo < hi) {
		uint64_t mid = lo + (hi - lo + 1) / 2;
		const struct event *e = source_at(s, mid);
		if (e && e->t_ns <= t_ns)
			lo = mid;
		else
			hi = mid - 1;
	}
	return lo;
}

void source_hide_all(struct source *s)
{
	s->hidden += s->count;
	s->count = 0;
}

bool source_hides_events(const struct source *s)
{
	return s->hidden > 0;
}

void source_reveal(struct source *s, uint64_t seq)
{
	uint64_t more = seq <= s->count ? 0 : seq - s->count < s->hidden ? seq - s->count : s->hidden;
	s->count += more;
	s->hidden -= more;
}

uint64_t source_seek_hidden(struct source *s, int64_t t_ns)
{
	s->count += s->hidden;
	uint64_t seq = source_seek(s, t_ns);
	s->count -= s->hidden;
	return seq;
}

struct slice source_type(struct source *s, uint16_t type)
{
	if (type >= TYPES_MAX)
		return SLICE("");
	if (!s->type[type].n)
		s->type[type] = store_type(s->run, type);
	return s->type[type];
}

const char *source_meta(struct source *s, const char *key)
{
	for (size_t i = 0; i < s->metas; i++)
		if (strcmp(s->meta[i].key, key) == 0)
			return s->meta[i].value;
	struct slice v = store_meta_get(s->run, key);
	if (!v.s)
		return "";
	if (s->metas < METAS_MAX) {
		s->meta[s->metas].key = key;
		s->meta[s->metas++].value = v.s;
	}
	return v.s;
}

const json_t *source_call_stacks(struct source *s)
{
	const char *text = s->call_stacks ? "" : source_meta(s, STORE_CALL_STACKS);
	if (*text && !(s->call_stacks = json_loads(text, 0, NULL)))
		s->call_stacks = json_null();
	return s->call_stacks;
}

size_t source_evidence(const struct source *s, const uint64_t **out)
{
	*out = s->evidence;
	return s->evidence_n;
}

bool source_is_evidence(const struct source *s, uint64_t seq)
{
	const uint64_t *evidence;
	size_t n = source_evidence(s, &evidence);
	for (size_t i = 0; i < n; i++)
		if (evidence[i] == seq)
			return true;
	return false;
}

const struct observed_failure *source_failure(const struct source *s)
{
	return &s->failure;
}

const json_t *source_verdict(const struct source *s)
{
	return s->verdict;
}

const json_t *source_live_report(const struct source *s)
{
	return s->live_report;
}

bool source_clock(struct source *s, const struct event *e, uint32_t *out)
{
	/* The index that makes it quick is there when the run is over. */
	return s->finished && store_clock(s->run, e, out);
}

bool source_report(struct source *s, uint64_t seq, struct buf *role, struct buf *rest)
{
	const struct event *e = source_at(s, seq);
	return e && report_print(e->text, role, rest);
}

/* It may overlook a page, which only costs time. */
static bool is_cached(const struct source *s, uint64_t seq)
{
	uint64_t number = (seq - 1) / SOURCE_PAGE;
	return s->page[s->hint[number % HINTS]].first == number * SOURCE_PAGE + 1;
}

/* Reads at most SELECT_SPAN events from the file, past the cache. False if it cannot be read there. */
static bool each_in_file(struct source *s, struct event_selection span, event_visitor *fn, void *ctx)
{
	struct event *batch = xmalloc(SELECT_SPAN * sizeof *batch);
	struct arena texts;
	struct err ignored;
	arena_init(&texts);
	int n = store_select(s->run, span, batch, SELECT_SPAN, &texts, &ignored);
	for (int i = 0; i < n; i++) {
		stored_links_set(&s->links, s->run, &batch[i]);
		fn(ctx, source_lanes(s), &batch[i]);
	}
	arena_done(&texts);
	free(batch);
	return n >= 0;
}

static void each_in_pages(struct source *s, struct event_selection span, event_visitor *fn, void *ctx)
{
	for (uint64_t q = span.first; q <= span.last; q++) {
		const struct event *e = source_at(s, q);
		if (e && span.kinds >> e->kind & 1)
			fn(ctx, source_lanes(s), e);
	}
}

void source_each(struct source *s, struct event_selection all, event_visitor *fn, void *ctx)
{
	uint64_t last = all.last < s->count ? all.last : s->count;
	for (uint64_t q = s->links.seen + 1; q <= last && last - q < LINK_AHEAD; q++) /* a replay ahead of the survey */
		source_at(s, q);
	for (struct event_selection span = all; span.first <= last; span.first = span.last + 1) {
		bool by_page = last - span.first < SOURCE_PAGE || is_cached(s, span.first);
		span.last = by_page ? (span.first + SOURCE_PAGE - 1) / SOURCE_PAGE * SOURCE_PAGE : span.first + SELECT_SPAN - 1;
		span.last = span.last < last ? span.last : last;
		if (by_page || !each_in_file(s, span, fn, ctx))
			each_in_pages(s, span, fn, ctx);
	}
}

int source_page(struct source *s, uint64_t from, struct event *out, int n, struct arena *arena)
{
	struct err ignored;
	if (s->hidden && from + (uint64_t)n > s->count + 1)
		n = from <= s->count ? (int)(s->count + 1 - from) : 0;
	n = store_page(s->run, from, out, n, arena, &ignored);
	for (int i = 0; i < n; i++)
		stored_links_set(&s->links, s->run, &out[i]);
	return n;
}
