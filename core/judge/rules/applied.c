/* applied.c - the rules of a replicated log, with their words. */
#include "applied.h"

#include "judge/lab/claims.h"
#include "judge/lab/query.h"
#include "judge/lab/wording.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "trace/field.h"

enum { COMMAND_SHOWN = 40, REPORT_SHOWN = 200, UNTOLD_MOST = 1000 };

struct applied_command {
	struct slice text;
	uint64_t call_seq, refused_seq, applied_seq; /* 0: not so */
	int64_t hidden;          /* who refused it had just taken over a snapshot up to there; 0: not so */
	int64_t index;           /* where it was applied last; 0: nowhere */
	int requests, refusals, entries; /* a test proposes a command once, but a user may type it again */
};

struct applied_promise {
	struct applied_promise *next;
	const struct applied_command *command;
	int64_t index, digest;
	uint64_t seq;
};

#define PAPER "Raft (extended version), section "

static const struct wording
	odd_report = { "Reporting: reports are complete", SOURCE_GUIDE ", Reports", "{x}", "{a} reported {y}: {z}",
		"find where {a} builds this report. Using one function for all reports keeps them consistent",
		.kind = FINDING_OTHER, .property = "reporting", .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "sent a malformed report") } },
	refused = { "Definite errors: a rejected command is never applied", SOURCE_GUIDE ", Errors; " PAPER "8",
		"no node ever applies {x}, which was rejected with a definite error at {@a}",
		"{a} replied {y} at {@a}, but {b} applied the command at index {0} at {@b}",
		"had {a} already appended or forwarded the command at {@a}? If so, another leader could still commit it",
		.kind = FINDING_SAFETY, .property = "definite errors", .subject = SUBJECT("log index", "{0}", 'c'),
		.claims = { CLAIM_WRONG('a', "refused the command"), CLAIM('b', "applied it") } },
	odd_promise = { "Reply format: propose_ok has an index and a digest", SOURCE_GUIDE ", part 2",
		"{\"type\":\"propose_ok\",\"index\":7,\"digest\":...} with integer values", "{b} replied {x}",
		"the digest is the state machine's value right after this command. Does {b} keep it, and reply with it?",
		.kind = FINDING_OTHER, .property = "correct replies", .subject = SUBJECT("request", "propose", 'a'),
		.claims = { CLAIM_WRONG('b', "left out a number") } },
	bad_promise = { "Correct replies: propose_ok matches the applied entry", PAPER "5.3",
		"{x} is applied before the reply, and propose_ok gives its index and the resulting digest",
		"{b} replied with index {0} and digest {1} at {@b}, but {y}", NULL, .kind = FINDING_SAFETY,
		.property = "correct replies", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('b', "{z}") } },
	disorder = { "Apply order: entries are applied in order, once between restarts",
		"Raft (extended version), Figure 2 (lastApplied)",
		"{x}", "{y}. Then {b} {z} entry {0} at {@b}", NULL, .kind = FINDING_SAFETY,
		.property = "apply order", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "applied entry {1}"), CLAIM_WRONG('b', "{w}") } },
	two_commands = { "State Machine Safety: all nodes apply the same command at an index", PAPER "5.4.3",
		"all nodes apply the same entry at index {0}",
		"at index {0}, {a} applied {x} at {@a}, and {b} applied {y} at {@b}",
		"trace entry {0} to both nodes. Did each check prev_log_index and prev_log_term, and commit only as far as "
			"that append_entries had verified its log?", .kind = FINDING_SAFETY,
		.property = "state machine safety", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "applied {z}"), CLAIM_WRONG('b', "applied {w}") } },
	two_terms = {
	"Log Matching: an entry has the same term on all nodes", PAPER "5.3", "all nodes apply the same entry at index {0}",
		"at index {0}, {a} applied {x} at {@a}, and {b} applied {y} at {@b}",
		"an entry keeps the term in which it was created. Was the term of entry {0} changed when it was sent, appended "
		"or saved?", .kind = FINDING_SAFETY,
		.property = "state machine safety", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "applied it with term {1}"), CLAIM_WRONG('b', "applied it with term {2}") } },
	terms_fall = { "Log order: terms never decrease along the log", PAPER "5.3",
		"entry {1} has term {2} or higher, since the previous entry has term {2}",
		"{a} applied entry {0} (term {2}) at {@a}, and {b} applied entry {1} (term {3}) at {@b}",
		"find the message that delivered entry {1} to {b}. Did {b} check prev_log_index and prev_log_term?",
		.kind = FINDING_SAFETY, .property = "log order", .subject = SUBJECT("log index", "{1}", 0),
		.claims = { CLAIM('a', "applied {0} with term {2}"), CLAIM_WRONG('b', "applied it with term {3}") } },
	invented = { "Validity: only proposed commands are applied", SOURCE_GUIDE ", Rules",
		"every applied command is either null or was proposed by a client",
		"{a} applied {x} at index {0} at {@a}, but no client proposed it",
		"which request created entry {0}? Reject a propose without a command, and use null as the command of a no-op "
		"entry", .kind = FINDING_SAFETY,
		.property = "validity", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "applied an unknown command") } },
	repeated = {
	"Integrity: a command is applied at only one index", PAPER "8",
		"{x} was proposed once, so it appears in the log once",
		"{a} applied it at index {0} at {@a}, and {c} applied it at index {1} at {@c}",
		"find where the command was appended twice"
		IF_RETRY(". Does a node append or forward it again when it retries?"), .kind = FINDING_SAFETY,
		.property = "validity", .subject = SUBJECT("log index", "{1}", 'b'),
		.claims = { CLAIM('a', "applied the command at {0}"), CLAIM_WRONG('c', "applied it again at {1}") } },
	odd_snapshot = { "Snapshot consistency: a snapshot matches the log it replaces", PAPER "7", "{x}",
		"{b} installed a snapshot with index {0}, term {1} and digest {2} at {@b}",
		"a snapshot's index, term and digest must all describe the same entry. Check where they are captured, saved "
		"and sent", .kind = FINDING_SAFETY,
		.property = "snapshot consistency", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "applied it"), CLAIM_WRONG('b', "has a wrong snapshot of it") } };

/* --- reading --- */

static struct slice text_of(struct play *p, struct slice value)
{
	if (value.n < 2 || value.s[0] != '"')
		return SLICE_NONE;
	struct slice text = { value.s + 1, value.n - 2 };
	if (memchr(text.s, '\\', text.n))
		json_text_string(play_arena(p), value, &text);
	return text;
}

int64_t report_number(struct slice body, const char *key)
{
	int64_t number = field_int_or(body, key, -1);
	return number >= 0 && number < INT64_C(1000000000000000000) ? number : -1;
}

struct slice report_text(struct play *p, struct slice body, const char *key)
{
	return text_of(p, json_member(body, key));
}

_Noreturn void (fail_report)(struct play *p, const struct event *e, const char *shape, const char *wrong)
{
	(play_fail_as)(p, &odd_report, &(struct facts){ .at = { e->seq },
		.text = { shape, play_text(p, "%.*s", e->text.n > REPORT_SHOWN ? REPORT_SHOWN : (int)e->text.n, e->text.s),
			wrong } });
}

struct report {
	int64_t index, term, digest;
	struct slice command;
	bool snapshot;
};

static struct report report_read(struct play *p, const struct event *e)
{
	struct slice body = e->text, command = field_value(body, "command");
	struct report r = { report_number(body, "index"), report_number(body, "term"), report_number(body, "digest"),
		text_of(p, command), field_is_true(body, "snapshot") };
	const char *wrong = r.index < 1 ? "\"index\" is missing or not a positive integer" :
		r.term < 0 ? "\"term\" is missing or not an integer" :
		r.snapshot && r.digest < 0 ? "\"digest\" is missing or not an integer" :
		r.snapshot || r.command.s || !command.s ? NULL :
		"\"command\" must be a string or null";
	if (wrong)
		fail_report(p, e, "{\"type\":\"apply\",\"index\":7,\"term\":3,\"command\":\"...\"} for an entry (the command "
			"may be null), or {\"type\":\"apply\",\"index\":7,\"term\":3,\"snapshot\":true,\"digest\":...} for a "
			"snapshot", wrong);
	return r;
}

/* --- what clients propose, and hear --- */

static const char *command_text(struct play *p, struct slice c)
{
	return !c.s ? "a null command" : play_text(p, "\"%.*s%s\"", c.n > COMMAND_SHOWN ? COMMAND_SHOWN : (int)c.n, c.s,
		c.n > COMMAND_SHOWN ? "..." : "");
}

static bool is_type(const struct play *p, const struct event *e, const char *type)
{
	return e->type && slice_is(trace_type_name(play_trace(p), e->type), type);
}

static void take_request(struct applied *a, struct play *p, const struct event *e)
{
	uint32_t exchange = trace_exchange(play_trace(p), e);
	struct slice text = report_text(p, e->text, "command");
	if (!exchange || !text.s)
		return; /* garbage */
	a->commands.arena = play_arena(p);
	struct applied_command *c = hash_table_item(&a->commands, text);
	if (!c) {
		c = hash_table_value(&a->commands, text)->item = arena_alloc(play_arena(p), sizeof *c);
		*c = (struct applied_command){ .text = text, .call_seq = e->seq };
	}
	int client = e->src - lane_client(play_lanes(p), 0);
	c->requests++;
	a->asked[client].command = c;
	a->asked[client].exchange = exchange;
}

static void need_refused(struct play *p, const struct applied_command *c)
{
	if (!c->refusals || c->entries <= c->requests - c->refusals)
		return;
	struct slice answer = trace_at(play_trace(p), c->refused_seq)->text;
	FAIL_AS(p, &refused, .at = { c->refused_seq, c->applied_seq, c->call_seq }, .n = { c->index },
		.text = { command_text(p, c->text), play_text(p, "%.*s", SLICE_ARG(answer)) },
		.hint = c->hidden >= c->index ? "{a} had just installed a snapshot covering entry {0}. A snapshot does not say "
			"which commands it includes, so the outcome was unknown" : NULL);
}

static void take_promise(struct applied_node *n, struct play *p, struct applied_command *c, const struct event *e)
{
	struct applied_promise *promise = arena_alloc(play_arena(p), sizeof *promise);
	*promise = (struct applied_promise){ .next = n->promises, .command = c, .seq = e->seq,
		.index = report_number(e->text, "index"), .digest = report_number(e->text, "digest") };
	if (promise->index < 0 || promise->digest < 0)
		FAIL_AS(p, &odd_promise, .at = { c->call_seq, e->seq }, .text = { play_text(p, "%.*s", SLICE_ARG(e->text)) });
	n->promises = promise;
}

static void take_reply(struct applied *a, struct play *p, const struct event *e)
{
	int client = e->dst - lane_client(play_lanes(p), 0);
	struct applied_command *c = a->asked[client].command;
	if (!c || trace_exchange(play_trace(p), e) != a->asked[client].exchange)
		return;
	int64_t code = report_number(e->text, "code");
	if (is_type(p, e, "propose_ok")) {
		a->asked[client].command = NULL;
		take_promise(&a->node[e->src], p, c, e);
	} else if (is_type(p, e, "error") && code >= 0 && proto_error_definite(code)) {
		const struct applied_node *n = &a->node[e->src];
		c->hidden = n->snapshot == n->index ? n->snapshot : 0;
		c->refused_seq = e->seq;
		c->refusals++;
		a->asked[client].command = NULL;
		need_refused(p, c);
	}
}

void applied_watch(struct applied *a, struct play *p, const struct event *e)
{
	bool from_client = e->kind == EVENT_CALL || (e->kind == EVENT_SEND && lane_is_client(play_lanes(p), e->src));
	if (from_client && is_type(p, e, "propose"))
		take_request(a, p, e);
	if (e->kind == EVENT_REPLY)
		take_reply(a, p, e);
	a->may_lack_reports |= e->kind == EVENT_KILL && (e->arg == FAULT_WRITECRASH || !play_steps_are_exact(p));
	if (e->kind == EVENT_START)
		a->node[e->src] = (struct applied_node){ 0 };
}

/* --- what nodes apply --- */

/* The last install_snapshot that the node has received since its previous report; or 0. */
static uint64_t unreported_snapshot(struct play *p, const struct applied_node *n, int node)
{
	uint64_t last = 0;
	FOR_EVENTS(e, p, last_event(p, EVENT_START, node, LANE_NONE, trace_count(play_trace(p))), EVENT_RECV,
		"install_snapshot")
		last = e->dst == node && e->seq > n->seq ? e->seq : last;
	return last;
}

static const char *disorder_hint(struct play *p, const struct applied_node *n, const struct event *e,
	const struct report *r)
{
	bool skips = r->index > n->index + 1;
	const char *race = play_steps_are_exact(p) ? "" : ", and does a single thread deliver both snapshots and entries";
	uint64_t snapshot = skips ? unreported_snapshot(p, n, e->src) : 0;
	if (r->snapshot)
		return play_text(p, "does {b} ignore a snapshot that is older than its applied state%s?", race);
	if (snapshot)
		return hint_diagnosis(p, snapshot, e->seq, play_text(p, "{b} received an install_snapshot, and then applied "
			"entry {0} without having applied a snapshot. Does it apply the snapshot before later entries%s?", race));
	if (!skips && n->snapshot == n->index)
		return hint_diagnosis(p, n->seq, e->seq, play_text(p, "{b} applied entry {0} right after a snapshot that "
			"covers it. Does it move its last applied index to the end of a snapshot%s?", race));
	if (!skips)
		return "check how {b} tracks its last applied index. What moved that index backward?";
	if (!n->index && suspect_crash(p, lane_bit(e->src), 1, e->seq))
		return "after a restart, {b} must either apply from entry 1 or report its snapshot first";
	return play_steps_are_exact(p) ?
		"why did {b} skip entries? Only a snapshot may advance the applied index by more than one" :
		"does {b} skip an index, or can two of its threads apply entries concurrently?";
}

static void need_next(struct play *p, const struct applied_node *n, const struct event *e, const struct report *r)
{
	int64_t next = n->index + 1;
	if (r->snapshot ? r->index >= n->index : r->index == next)
		return;
	const char *name = play_node_name(p, e->src);
	const char *before = n->index ? play_text(p, "%s applied entry %lld at %s", name, (long long)n->index,
		say_time(p, trace_at(play_trace(p), n->seq)->t_ns)) : play_text(p,
		"%s had applied nothing since it started", name);
	FAIL_AS(p, &disorder, .at = { n->seq, e->seq }, .n = { r->index, n->index },
		.text = { r->snapshot ? play_text(p,
			"a snapshot is installed only if it covers at least entry %lld", (long long)n->index) :
			play_text(p, "%s applies entry %lld next", name, (long long)next), before,
			r->snapshot ? "installed a snapshot ending at" : "applied",
			r->snapshot ? "went back to it" : r->index > next ? "skipped to it" : "applied it again" },
		.hint = disorder_hint(p, n, e, r),
		.property = r->snapshot ? "snapshot durability" : "apply order");
}

static const char *entry_text(struct play *p, int64_t term, struct slice command)
{
	return play_text(p, "%s (term %lld)", command_text(p, command), (long long)term);
}

static const char *short_command(struct play *p, struct slice command)
{
	enum { SHOWN = 10 };
	if (!command.s)
		return "a no-op";
	return play_text(p, "\"%s%s\"", play_quote(p, (struct slice){ command.s, command.n > SHOWN ? SHOWN : command.n }),
		command.n > SHOWN ? "..." : "");
}

static void take_command(struct applied *a, struct play *p, const struct event *e, const struct report *r)
{
	struct applied_command *c = hash_table_item(&a->commands, r->command);
	if (!c)
		FAIL_AS(p, &invented, .at = { e->seq }, .n = { r->index }, .text = { command_text(p, r->command) });
	if (c->index == r->index)
		return;
	if (c->entries == c->requests)
		FAIL_AS(p, &repeated, .at = { c->applied_seq, c->call_seq, e->seq }, .n = { c->index, r->index },
			.text = { command_text(p, c->text) }, .hint = suspect_duplicate(p, ANY_LANE, c->call_seq, e->seq) ?
				"find where the command was appended twice. The network can duplicate a forwarded command" : NULL);
	c->entries++;
	c->index = r->index;
	c->applied_seq = e->seq;
	need_refused(p, c);
}

static int64_t digest_after(int64_t digest, struct slice command)
{
	for (size_t i = 0; i < command.n; i++)
		digest = (digest * 31 + (unsigned char)command.s[i]) % 1000000007;
	return digest;
}

static _Noreturn void fail_snapshot(struct play *p, uint64_t snapshot, uint64_t applied, const struct report *r,
	const char *expected)
{
	(play_fail_as)(p, &odd_snapshot, &(struct facts){
		.at = { applied, snapshot }, .n = { r->index, r->term, r->digest }, .text = { expected } });
}
#define fail_snapshot(p, ...) fail_snapshot(CHECK_HERE(p), __VA_ARGS__)

static const char *right_snapshot(struct play *p, int64_t index, int64_t term, int64_t digest, int node)
{
	return play_text(p, "a snapshot ending at entry %lld has term %lld and digest %lld, the values from when %s "
		"applied that entry", (long long)index, (long long)term, (long long)digest, play_node_name(p, node));
}

/* A snapshot came first: now it shows whether it was right. */
static void take_told(struct applied *a, struct play *p, const struct event *e, const struct report *r)
{
	struct applied_entry *entry = &a->entry[r->index];
	int64_t digest = entry[-1].digest < 0 ? -1 : digest_after(entry[-1].digest, r->command);
	if (entry->digest >= 0 && digest >= 0 && (entry->digest != digest || entry->term != r->term))
		fail_snapshot(p, entry->seq, e->seq, &(struct report){ .index = r->index, .term = entry->term,
			.digest = entry->digest }, right_snapshot(p, r->index, r->term, digest, e->src));
	if (r->command.s)
		take_command(a, p, e, r);
	*entry = (struct applied_entry){ r->term, digest >= 0 ? digest : entry->digest, r->command, e->seq, false };
}

static const char *conflict_hint(const struct applied *a, struct play *p, uint64_t first, const struct event *second)
{
	return a->explain_conflict ? a->explain_conflict(p, trace_at(play_trace(p), first), second) : NULL;
}

/* Indexes come without a gap, so the next one is the only one that can be new. */
static void take_entry(struct applied *a, struct play *p, const struct event *e, const struct report *r)
{
	const struct applied_entry *before = &a->entry[r->index - 1], *known = &a->entry[r->index];
	if (r->index <= a->entries && known->untold) {
		take_told(a, p, e, r);
		return;
	}
	if (before->seq && !before->untold && before->term > r->term)
		FAIL_AS(p, &terms_fall, .at = { before->seq, e->seq }, .n = { r->index - 1, r->index, before->term, r->term },
			.hint = conflict_hint(a, p, before->seq, e));
	if (r->index <= a->entries) {
		bool same = !known->command.s == !r->command.s && slice_eq(known->command, r->command);
		if (same && known->term != r->term && a->has_two_creators)
			same = !a->has_two_creators(p, r->index, known->term, r->term);
		if (!same || known->term != r->term)
			FAIL_AS(p, same ? &two_terms : &two_commands, .at = { known->seq, e->seq },
				.n = { r->index, known->term, r->term }, .hint = same ? NULL : conflict_hint(a, p, known->seq, e),
				.text = { entry_text(p, known->term, known->command), entry_text(p, r->term, r->command),
					short_command(p, known->command), short_command(p, r->command) });
		return;
	}
	if (r->command.s)
		take_command(a, p, e, r);
	struct applied_entry entry = { r->term, digest_after(before->digest, r->command), r->command, e->seq, false };
	a->entry = arena_room(play_arena(p), a->entry, (size_t)r->index, &a->cap, sizeof *a->entry);
	a->entry[++a->entries] = entry;
}

/* A log may start from a snapshot of the initial state, at any index. */
static bool is_initial_snapshot(const struct applied *a, const struct report *r)
{
	return a->entries == 0 && r->digest == 0;
}

/* A snapshot may come before what it was made of, if its node crashed after it
 * had saved the snapshot and before it had reported the entries. */
static void foretell(struct applied *a, struct play *p, const struct event *e, const struct report *r)
{
	a->has_foretold |= !is_initial_snapshot(a, r);
	while (a->entries < r->index) {
		a->entry = arena_room(play_arena(p), a->entry, (size_t)a->entries + 1, &a->cap, sizeof *a->entry);
		a->entries++;
		a->entry[a->entries] = (struct applied_entry){ .term = r->term, .seq = e->seq, .untold = true,
			.digest = a->entries == r->index ? r->digest : -1 };
	}
}

static void take_snapshot(struct applied *a, struct play *p, const struct event *e, const struct report *r)
{
	const struct applied_entry *entry = r->index <= a->entries ? &a->entry[r->index] : NULL;
	bool is_first_report = a->node[e->src].index == 0;
	bool may_be_early = (a->may_lack_reports && is_first_report) || is_initial_snapshot(a, r);
	if (!entry && may_be_early && r->index - a->entries <= UNTOLD_MOST)
		foretell(a, p, e, r);
	else if (!entry)
		fail_snapshot(p, e->seq, 0, r, play_text(p,
			"a snapshot covers only applied entries, and no node has applied entry %lld yet",
			(long long)r->index));
	else if (entry->digest >= 0 && (entry->digest != r->digest || entry->term != r->term))
		fail_snapshot(p, e->seq, entry->seq, r, right_snapshot(p, r->index, entry->term, entry->digest,
			trace_at(play_trace(p), entry->seq)->src));
}

/* Of a snapshot, this is asked of the last command in it. */
static void need_word(struct applied *a, struct play *p, const struct event *e, int64_t index)
{
	while (index > 0 && !a->entry[index].command.s)
		index--;
	const struct applied_command *c = index > 0 ? hash_table_item(&a->commands, a->entry[index].command) : NULL;
	uint64_t asked = c && c->requests == 1 ? c->call_seq : 0;
	if (asked && !was_known(p, asked, e->seq, PAST_POSSIBLE))
		need_way(p, asked, e->seq, play_text(p, "the command %s", command_text(p, a->entry[index].command)));
}

int64_t applied_take(struct applied *a, struct play *p, const struct event *e, int64_t *term)
{
	struct applied_node *n = &a->node[e->src];
	struct report r = report_read(p, e);
	need_next(p, n, e, &r);
	if (r.snapshot)
		take_snapshot(a, p, e, &r);
	else
		take_entry(a, p, e, &r);
	need_word(a, p, e, r.index);
	n->index = r.index;
	n->snapshot = r.snapshot ? r.index : n->snapshot;
	n->seq = e->seq;
	*term = r.term;
	return r.index;
}

/* --- answers --- */

/* A digest that the node had at another time: after the entries that it applied together with this one, mostly. */
static void need_own_digest(struct play *p, const struct applied *a, const struct applied_promise *k)
{
	int64_t other = a->entries;
	while (other > 0 && a->entry[other].digest != k->digest)
		other--;
	if (other > 0)
		FAIL_AS(p, &bad_promise, .at = { a->entry[k->index].seq, k->seq, a->entry[other].seq }, .n = { k->index, k->digest },
			.text = { command_text(p, k->command->text), play_text(p,
				"that is the digest after entry %lld, not after entry %lld",
				(long long)other, (long long)k->index), "returned another digest" },
			.hint = "does {b} read the digest immediately after applying this entry, before it applies the next?",
			.claims = { CLAIM(a->entry[k->index].seq, "applied it"),
				CLAIM(a->entry[other].seq, play_text(p, "had that digest at %lld", (long long)other)) });
}

static void need_promise(struct play *p, const struct applied *a, const struct applied_promise *k)
{
	const struct applied_entry *entry = k->index >= 1 && k->index <= a->entries ? &a->entry[k->index] : NULL;
	bool there = entry && entry->command.s && slice_eq(entry->command, k->command->text);
	if (there && entry->digest == k->digest)
		return;
	if (there)
		need_own_digest(p, a, k);
	const char *by = entry ? lane_name(play_lanes(p), trace_at(play_trace(p), entry->seq)->src) : "";
	const char *stands = !entry ? "no node has applied an entry at that index" : there ?
		play_text(p, "the correct digest is %lld, given the entries that %s applied", (long long)entry->digest, by) :
		play_text(p, "at that index %s applied %s", by, entry_text(p, entry->term, entry->command));
	FAIL_AS(p, &bad_promise, .at = { entry ? entry->seq : k->command->call_seq, k->seq }, .n = { k->index, k->digest },
		.text = { command_text(p, k->command->text), stands,
			there ? "returned another digest" : "returned this index" },
		.claims = { CLAIM(entry ? entry->seq : 0, there ? "applied it" : "applied another command") },
		.hint = there && a->node[trace_at(play_trace(p), k->seq)->src].snapshot ?
			"{b} installed a snapshot earlier. Did it restore the digest from that snapshot?" :
			there ? "check how {b} computes the digest. Was it still correct before entry {0}? Null commands must not "
				"change it" :
			entry ? "before replying, does {b} check that the entry applied at index {0} is the one it appended for "
				"this client? Compare the terms" :
			"does {b} reply as soon as it appends the entry? It must wait until the entry is committed and applied");
}

void applied_settle_until(struct applied *a, struct play *p, int node, uint64_t until)
{
	struct applied_promise **k = &a->node[node].promises;
	while (*k && (*k)->seq > until)
		k = &(*k)->next;
	for (; *k; *k = (*k)->next)
		need_promise(p, a, *k);
}

void applied_settle(struct applied *a, struct play *p, int node)
{
	applied_settle_until(a, p, node, UINT64_MAX);
}

void applied_begin(struct applied *a, struct play *p)
{
	*a = (struct applied){ .entries = 0 };
	a->entry = arena_room(play_arena(p), NULL, 0, &a->cap, sizeof *a->entry);
	a->entry[0] = (struct applied_entry){ 0 };
}
