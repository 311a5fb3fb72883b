/* The safety rules of Raft (parts/raft.h): each with a short story that breaks it, beside stories that a right
 * node may live through and that break none. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/parts/raft.h"
#include "judge/play/play.h" /* before cmocka.h, which has a macro of the name run_test */

#include <cmocka.h>

/* A story is words with semicolons between the steps:
 *   start N                                       N is started (again)
 *   state N ROLE TERM VOTE COMMIT LAST LASTTERM   f, c, l; VOTE is a node or -
 *   apply N INDEX TERM COMMAND                    - for none
 *   snap N INDEX TERM DIGEST
 *   next N                                        N's next handler begins
 *   rest                                          two seconds pass
 *   die N                                         N is killed
 *   msg N M BODY                                  N sends it to M, where it arrives; without a body: word came
 *   way N M BODY                                  likewise, but it is still on its way
 *   ask COMMAND / ok N INDEX DIGEST / err N CODE  client c1
 *   drop N                                        c2 asks to remove N
 *   dropped N                                     the reply, which lists the nodes before N */
struct story {
	const char *rule; /* how the rule that breaks begins; NULL: none does */
	const char *steps;
};

struct teller {
	struct play play;
	struct result result;
	struct run_spec spec;
	struct raft rules;
	int64_t t_ns, msg_id;
	uint64_t messages;
};

static const struct lab lab;
static const struct test test;

static void happen(struct teller *w, int kind, int src, int dst, int64_t arg, const char *type, const char *text)
{
	struct event e = { .msg = kind == EVENT_SEND || kind == EVENT_RECV ? w->messages :
		kind == EVENT_CALL || kind == EVENT_REPLY ? ++w->messages : 0,
		.kind = (uint8_t)kind, .src = (int16_t)src, .dst = (int16_t)dst, .arg = arg, .t_ns = w->t_ns += NS_PER_MS,
		.type = trace_type(w->play.trace, slice_of(type)), .text = arena_copy(&w->play.arena, slice_of(text)) };
	raft_watch(&w->rules, &w->play, trace_at(w->play.trace, trace_append(w->play.trace, &e)));
}

static void tell_state(struct teller *w, const char *step)
{
	int node;
	char role, vote[8], quoted[16], text[300];
	long long term, commit, last, last_term;
	assert_int_equal(sscanf(step, "state n%d %c %lld %7s %lld %lld %lld",
		&node, &role, &term, vote, &commit, &last, &last_term), 7);
	snprintf(quoted, sizeof quoted, "\"%s\"", vote);
	const char *role_name = role == 'l' ? "leader" : role == 'c' ? "candidate" : "follower";
	snprintf(text, sizeof text, "{\"type\":\"state\",\"role\":\"%s\",\"term\":%lld,\"vote\":%s,"
		"\"commit\":%lld,\"last_index\":%lld,\"last_term\":%lld}",
		role_name, term, *vote == '-' ? "null" : quoted, commit, last, last_term);
	happen(w, EVENT_STATE, node - 1, node - 1, 0, "state", text);
}

static void tell_apply(struct teller *w, const char *step)
{
	int node;
	char command[20], quoted[30], text[200];
	long long index, term;
	assert_int_equal(sscanf(step, "apply n%d %lld %lld %19s", &node, &index, &term, command), 4);
	snprintf(quoted, sizeof quoted, "\"%s\"", command);
	snprintf(text, sizeof text, "{\"type\":\"apply\",\"index\":%lld,\"term\":%lld,\"command\":%s}", index, term,
		*command == '-' ? "null" : quoted);
	happen(w, EVENT_APPLY, node - 1, node - 1, 0, "apply", text);
}

static void tell_message(struct teller *w, const char *step)
{
	int from, to, at = 0;
	assert_int_equal(sscanf(step, "%*s n%d n%d %n", &from, &to, &at), 2);
	const char *body = step[at] ? step + at : "{\"type\":\"error\"}";
	char type[40];
	assert_int_equal(sscanf(body, "{\"type\":\"%39[a-z_]", type), 1);
	const char *reply = strstr(body, "\"in_reply_to\":");
	w->messages++;
	happen(w, EVENT_SEND, from - 1, to - 1, reply ? atoi(strchr(reply, ':') + 1) : -1, type, body);
	if (strncmp(step, "msg", 3) == 0)
		happen(w, EVENT_RECV, from - 1, to - 1, -1, type, "");
}

static void tell_reply(struct teller *w, const char *step)
{
	int node, client = lane_client(&w->play.lanes, 1);
	long long a, digest;
	char text[200];
	if (sscanf(step, "ok n%d %lld %lld", &node, &a, &digest) == 3) {
		snprintf(text, sizeof text, "{\"type\":\"propose_ok\",\"index\":%lld,\"digest\":%lld,\"in_reply_to\":%lld}",
			a, digest, (long long)w->msg_id);
		happen(w, EVENT_REPLY, node - 1, client, w->msg_id, "propose_ok", text);
		return;
	}
	assert_int_equal(sscanf(step, "err n%d %lld", &node, &a), 2);
	snprintf(text, sizeof text, "{\"type\":\"error\",\"code\":%lld,\"in_reply_to\":%lld}", a, (long long)w->msg_id);
	happen(w, EVENT_REPLY, node - 1, client, w->msg_id, "error", text);
}

static void tell_removal(struct teller *w, int node)
{
	char text[200];
	snprintf(text, sizeof text, "{\"type\":\"reconfigure\",\"remove\":\"n%d\",\"msg_id\":%d}", node, node);
	happen(w, EVENT_CALL, lane_client(&w->play.lanes, 2), 0, -1, "reconfigure", text);
}

static void tell_removed(struct teller *w, int node)
{
	struct buf members = BUF_EMPTY;
	char text[200];
	for (int i = 1; i < node; i++)
		buf_printf(&members, "%s\"n%d\"", i > 1 ? "," : "", i);
	snprintf(text, sizeof text, "{\"type\":\"reconfigure_ok\",\"members\":[%s],\"in_reply_to\":%d}",
		buf_cstr(&members), node);
	happen(w, EVENT_REPLY, 0, lane_client(&w->play.lanes, 2), node, "reconfigure_ok", text);
	buf_done(&members);
}

static void tell(struct teller *w, const char *step)
{
	int node;
	long long index, term, digest;
	char command[20], text[200];
	if (strncmp(step, "state", 5) == 0) {
		tell_state(w, step);
	} else if (strncmp(step, "apply", 5) == 0) {
		tell_apply(w, step);
	} else if (sscanf(step, "snap n%d %lld %lld %lld", &node, &index, &term, &digest) == 4) {
		snprintf(text, sizeof text, "{\"type\":\"apply\",\"index\":%lld,\"term\":%lld,\"snapshot\":true,\"digest\":%lld}",
			index, term, digest);
		happen(w, EVENT_APPLY, node - 1, node - 1, 0, "apply", text);
	} else if (sscanf(step, "start n%d", &node) == 1) {
		happen(w, EVENT_START, node - 1, node - 1, 0, "", "started");
	} else if (sscanf(step, "next n%d", &node) == 1) {
		happen(w, EVENT_TIMER, node - 1, node - 1, 0, "", "election");
	} else if (sscanf(step, "die n%d", &node) == 1) {
		happen(w, EVENT_KILL, node - 1, node - 1, 0, "", "");
		happen(w, EVENT_EXIT, node - 1, node - 1, 1009, "", "");
	} else if (strcmp(step, "rest") == 0) {
		w->t_ns += 2 * NS_PER_S;
	} else if (sscanf(step, "ask %19s", command) == 1) {
		snprintf(text, sizeof text, "{\"type\":\"propose\",\"command\":\"%s\",\"msg_id\":%lld}",
			command, (long long)++w->msg_id);
		happen(w, EVENT_CALL, lane_client(&w->play.lanes, 1), 0, -1, "propose", text);
	} else if (strncmp(step, "msg", 3) == 0 || strncmp(step, "way", 3) == 0) {
		tell_message(w, step);
	} else if (sscanf(step, "drop n%d", &node) == 1) {
		tell_removal(w, node);
	} else if (sscanf(step, "dropped n%d", &node) == 1) {
		tell_removed(w, node);
	} else if (strncmp(step, "raw", 3) == 0) {
		happen(w, EVENT_STATE, 0, 0, 0, "state", step + 4);
	} else {
		tell_reply(w, step);
	}
}

static void tell_all(struct teller *w, const char *steps)
{
	while (*steps) {
		char step[200];
		size_t n = strcspn(steps, ";");
		assert_true(n < sizeof step);
		memcpy(step, steps, n);
		step[n] = '\0';
		tell(w, step + strspn(step, " "));
		steps += n + (steps[n] == ';');
	}
	raft_end(&w->rules, &w->play);
}

/* True when a rule broke. */
static bool breaks(struct teller *w, const char *steps, enum raft_reports asked)
{
	if (setjmp(w->play.stop))
		return true;
	raft_begin(&w->rules, &w->play, asked, lanes_all_nodes(&w->play.lanes));
	tell_all(w, steps);
	return false;
}

static void judge(const struct story *s, const struct fabric_ops *ops, enum manner manner, enum raft_reports asked)
{
	struct teller *w = xcalloc(1, sizeof *w);
	w->play.result = &w->result;
	w->play.spec = &w->spec;
	w->play.ops = ops;
	w->play.lab = &lab;
	w->play.test = &test;
	w->play.manner = manner;
	w->play.cluster.manner = &w->play.manner;
	lanes_init(&w->play.lanes, 5, 1);
	arena_init(&w->play.arena);
	w->play.trace = trace_new(&w->play.arena, &w->play.lanes);
	w->play.history = history_new(&w->play.arena);
	bool broken = breaks(w, s->steps, asked);
	if (broken != (s->rule != NULL) || (broken && strncmp(w->result.rule, s->rule, strlen(s->rule)) != 0))
		fail_msg("%s\n  expected: %s\n  broken: %s, %s", s->steps, s->rule ? s->rule : "no rule", w->result.rule,
			w->result.seen ? w->result.seen : "");
	if (broken)
		assert_true(w->result.expected && w->result.seen && w->result.hint && w->result.evidence[0]);
	for (size_t i = 1; i < EVIDENCE_MAX && w->result.evidence[i]; i++)
		assert_true(w->result.evidence[i - 1] < w->result.evidence[i]);
	result_done(&w->result);
	play_forget_json(&w->play);
	past_free(&w->play);
	trace_free(w->play.trace);
	history_free(w->play.history);
	arena_done(&w->play.arena);
	free(w);
}

#define HUGE "999999999999999999"
#define BEGIN "start n1; start n2; start n3; state n1 f 0 - 0 0 0; state n2 f 0 - 0 0 0; state n3 f 0 - 0 0 0;"
#define VOTE(voter, term, node) "state " voter " f " term " " node " 0 0 0; msg " voter " " node ";"
#define LEADER BEGIN "state n1 c 1 n1 0 0 0;" VOTE("n2", "1", "n1") VOTE("n3", "1", "n1") "state n1 l 1 n1 0 0 0;"
/* The candidate NODE has the votes of n4 and n5, and will lead when it says so. */
#define WINS(node, term) "state " node " c " term " " node " 0 0 0;" VOTE("n4", term, node) VOTE("n5", term, node)
#define ASKS(node, more) "msg " node " n2 {\"type\":\"request_vote\",\"term\":1,\"candidate_id\":\"" node "\"" more "};"
#define SAYS_YES(node) "msg n2 " node " {\"type\":\"request_vote_ok\",\"term\":1,\"vote_granted\":true};"
#define APPENDS(node, entries) \
	"msg n1 " node " {\"type\":\"append_entries\",\"term\":1,\"prev_log_index\":0,\"entries\":[" entries "]};"
#define OWN(link, fields) "msg " link " {\"type\":\"own\"" fields "};"
#define NOTHING(node) \
	"msg n1 " node " {\"type\":\"append_entries\",\"term\":1,\"prev_log_index\":0,\"entries\":null};"
#define A "{\"command\":\"a\"}"
#define CONFIRMS(node) "msg " node " n1 {\"type\":\"append_entries_ok\",\"term\":1,\"success\":true};"
/* n1 made "a" in term 1, leads term 2, and sends it, and perhaps more. */
#define OLD(entries) LEADER "ask a; state n1 c 2 n1 0 1 1;" VOTE("n2", "2", "n1") VOTE("n3", "2", "n1") \
	"state n1 l 2 n1 0 1 1;" SENDS_OLD("n2", entries) SENDS_OLD("n3", entries)
#define SENDS_OLD(node, entries) "msg n1 " node \
	" {\"type\":\"append_entries\",\"term\":2,\"prev_log_index\":0,\"entries\":[" entries "]};" \
	"msg " node " n1 {\"type\":\"append_entries_ok\",\"term\":2,\"success\":true};"
/* n1 leads term 1 and has applied "a" at 1: digest 97. */
#define ONE LEADER "ask a; apply n1 1 1 a; ok n1 1 97; next n1;"
/* n2 acknowledges entry 2 with further fields, and later reports a log without it. */
#define FORGETS(fields) ONE \
	"msg n1 n2 {\"type\":\"append_entries\",\"term\":1,\"prev_log_index\":1,\"entries\":[{\"term\":1}]};" \
	"msg n2 n1 {\"type\":\"append_entries_ok\",\"term\":1,\"success\":true" fields "}; next n2; state n2 f 1 n1 0 1 1"
/* n2 acknowledges its first batch, entries 3 and 4, and later reports a log that ends with entry 3. */
#define KEEPS_HALF(fields) ONE "ask b; apply n1 2 1 b;" \
	"msg n1 n2 {\"type\":\"append_entries\",\"term\":1,\"prev_log_index\":2,\"entries\":[{\"term\":1},{\"term\":1}]};" \
	"msg n2 n1 {\"type\":\"append_entries_ok\",\"term\":1,\"success\":true" fields "}; next n2; state n2 f 1 n1 0 3 1"

static const struct story stories[] = {
	{ NULL, KEEPS_HALF(",\"stored\":1") },
	{ "Durability: an acknowledged", KEEPS_HALF(",\"conflict_index\":0") },
	{ "Durability: an acknowledged", FORGETS("") },
	{ "Durability: an acknowledged", FORGETS(",\"conflict_index\":0") },
	{ "Durability: an acknowledged", FORGETS(",\"prev_log_index\":1") },
	{ NULL, FORGETS(",\"match_index\":1") },
	{ NULL, FORGETS(",\"stored\":1") },
	{ NULL, ONE },
	/* 1 */
	{ "Quorum: a leader",
		LEADER WINS("n2", "2") "state n3 c 2 n3 0 0 0; state n2 l 2 n2 0 0 0; state n3 l 2 n3 0 0 0" },
	{ NULL, LEADER WINS("n2", "2") "state n2 l 2 n2 0 0 0; state n1 l 1 n1 0 0 0" }, /* the old one does not know yet */
	/* 2 */
	{ "Election Safety: one", LEADER "state n2 f 1 n3 0 0 0" },
	{ "Election Safety: one", LEADER "state n2 f 1 - 0 0 0" },
	{ "Roles: only", LEADER "state n1 c 2 n1 0 0 0; msg n1 n2 {\"type\":\"append_entries\",\"term\":2};" },
	{ NULL, LEADER "state n1 c 2 n1 0 0 0; msg n1 n2 {\"type\":\"append_entries\",\"term\":1};" }, /* it is late */
	{ "Roles: a", LEADER "state n3 c 2 n3 0 0 0;"
		"msg n3 n1 {\"type\":\"append_entries_ok\",\"term\":2,\"success\":true};" },
	{ "Election Safety: one", LEADER "start n2; state n2 f 1 - 0 0 0; state n2 f 1 n3 0 0 0" },
	{ NULL, LEADER "start n2; state n2 f 1 n1 0 0 0; state n2 f 2 - 0 0 0; state n2 f 2 n3 0 0 0" },
	/* 3 */
	{ "Monotonic terms", LEADER "state n2 f 0 - 0 0 0" },
	{ "Monotonic terms", LEADER "start n2; state n2 f 0 - 0 0 0" },
	/* 4 */
	{ "Monotonic commit", LEADER "state n1 l 1 n1 2 3 1; state n1 l 1 n1 1 3 1" },
	{ NULL, LEADER "state n1 l 1 n1 2 3 1; start n1; state n1 f 1 n1 0 3 1" },
	{ "Commit rule: only", ONE "state n1 f 2 - 0 1 1" },
	/* 5 */
	{ "Leader Completeness", ONE WINS("n2", "2") "state n2 l 2 n2 0 0 0" },
	/* another entry at 1 */
	{ "Leader Completeness", ONE "state n1 f 2 - 1 1 1;" WINS("n2", "3") "state n2 l 3 n2 0 1 2" },
	{ NULL, ONE WINS("n2", "2") "state n2 l 2 n2 0 1 1" },
	/* An entry of term 1 is committed in term 4 only; a candidate of term 2 wins late. */
	{ NULL, LEADER WINS("n3", "2") "ask a;" WINS("n1", "4")
		"state n1 l 4 n1 0 1 1; apply n1 1 1 a; next n1; state n3 l 2 n3 0 0 0" },
	/* 6 */
	{ "Leader Completeness", ONE WINS("n2", "3") "state n2 l 3 n2 0 9 0" }, /* long, and old */
	{ "State Machine Safety", ONE "ask b; apply n2 1 1 b" },
	{ "State Machine Safety", ONE "apply n2 1 1 -" },
	{ "Log Matching", ONE "apply n2 1 0 a" },
	/* 7 */
	{ "Apply order", ONE "ask b; apply n1 3 1 b" },
	{ "Apply order", ONE "apply n1 1 1 a" },
	{ "Apply order", ONE "ask b; apply n2 2 1 b" },
	{ NULL, ONE "start n1; state n1 f 1 n1 0 1 1; apply n1 1 1 a" },
	{ NULL, ONE "msg n1 n2; snap n2 1 1 97; ask b; msg n1 n2; apply n2 2 1 b" },
	{ NULL, ONE "snap n1 1 1 97" },
	{ "Apply order", ONE "ask b; apply n1 2 1 b; snap n1 1 1 97" },
	{ "Snapshot consistency", ONE "snap n2 1 1 98" },
	{ "Snapshot consistency", ONE "snap n2 1 0 97" },
	{ "Snapshot consistency", ONE "snap n2 2 1 97" },
	{ "Snapshot consistency", ONE "snap n2 " HUGE " 1 97" },
	{ "Apply order", ONE "ask b; apply n1 " HUGE " 1 b" },
	{ "Correct replies: propose_ok", LEADER "ask a; ok n1 " HUGE " 97; next n1" },
	{ "Durability: applied", ONE "state n1 f " HUGE " - 1 0 0" },
	{ NULL, ONE "state n1 f " HUGE " - 1 " HUGE " " HUGE "; next n1" },
	/* 8 */
	{ "Validity: only", LEADER "apply n1 1 1 a" },
	{ "Integrity: a", ONE "apply n1 2 1 a" },
	/* 9 */
	{ "Log order",
		LEADER WINS("n2", "2") "state n2 l 2 n2 0 0 0; state n1 f 2 - 0 0 0; apply n1 1 2 -; apply n1 2 1 -" },
	{ "Terms: a",
		LEADER WINS("n2", "2") "state n2 l 2 n2 0 0 0; apply n1 1 2 -; next n1" },
	{ NULL, LEADER WINS("n2", "2") "state n2 l 2 n2 0 0 0; apply n1 1 2 -; state n1 f 2 - 1 1 2; next n1" },
	/* 10 */
	{ "Correct replies: propose_ok", LEADER "ask a; ok n1 1 97; next n1" },
	{ "Correct replies: propose_ok", LEADER "ask a; apply n1 1 1 a; ok n1 1 98; next n1" },
	{ "Correct replies: propose_ok", LEADER "ask a; apply n1 1 1 -; apply n1 2 1 a; ok n1 1 0; next n1" },
	{ NULL, LEADER "ask a; ok n1 1 97; apply n1 1 1 a; next n1" },
	{ NULL, LEADER "ask a; apply n1 1 1 a; next n1; ok n2 1 97; next n2" }, /* n2 had handed it on */
	/* 11 */
	{ "Definite errors", LEADER "ask a; err n1 11; apply n1 1 1 a" },
	{ "Definite errors", LEADER "ask a; apply n1 1 1 a; err n1 14" },
	{ NULL, LEADER "ask a; err n1 13; apply n1 1 1 a" },
	/* 12 */
	{ "Reporting: reports", "start n1; raw {\"type\":\"state\",\"role\":\"leader\",\"term\":1}" },
	{ "Reporting: reports", "start n1; raw {\"type\":\"state\",\"role\":\"boss\",\"term\":1,\"vote\":null,"
		"\"commit\":0,\"last_index\":0,\"last_term\":0}" },
	{ "Reporting: reports", "start n1; state n1 c 1 n1 0 0 0; apply n1 1 1 -; next n1" }, /* nobody leads term 1 */
	/* A crash has cost the election's requests, so this one may be a pre-vote in the current term. */
	{ NULL, BEGIN "state n1 c 1 n1 0 0 0; die n1; start n1; state n1 f 1 n1 0 0 0;" ASKS("n1", ",\"round\":0")
		SAYS_YES("n1") "state n2 f 1 - 0 0 0; next n2" },
	{ NULL, "start n1; state n1 f 1 - 1 1 1; apply n1 1 1 -; next n1" }, /* an entry from before all elections */
	{ "Reporting: reports", LEADER "start n4; apply n4 1 1 -; next n4" },
	/* 13 */
	{ "Durability: applied", ONE "state n1 f 2 - 1 0 0" },
	{ "Durability: applied", ONE "state n1 f 2 - 1 1 0" },
	{ NULL, ONE "state n1 f 2 - 1 1 1" },
	/* 14 */
	{ "Quorum: a leader", BEGIN "state n1 c 1 n1 0 0 0;" VOTE("n2", "1", "n1") "state n1 l 1 n1 0 0 0; next n1" },
	{ "Quorum: a leader",
		BEGIN "state n1 c 1 n1 0 0 0;" VOTE("n2", "1", "n1") "state n3 f 1 n1 0 0 0; state n1 l 1 n1 0 0 0" },
	{ "Election Safety: one", LEADER ASKS("n3", "") SAYS_YES("n3") "next n2" }, /* it reports only its first vote */
	{ "Reporting: every", BEGIN "state n2 f 1 - 0 0 0;" ASKS("n1", "") SAYS_YES("n1") "next n2" },
	{ NULL, BEGIN ASKS("n1", "") "state n2 f 1 n1 0 0 0;" SAYS_YES("n1") "next n2" },
	{ NULL, LEADER ASKS("n3", ",\"pre_vote\":true") SAYS_YES("n3") "next n2" },
	/* n2 answers after a while, and is asked once more meanwhile: n1 leads by the first answer. */
	{ NULL, BEGIN "state n1 c 1 n1 0 0 0;" ASKS("n1", "") "state n2 f 1 n1 0 0 0; next n2;" SAYS_YES("n1")
		VOTE("n3", "1", "n1") ASKS("n1", "")
		"way n2 n1 {\"type\":\"request_vote_ok\",\"term\":1,\"vote_granted\":true}; state n1 l 1 n1 0 0 0; next n1" },
	{ "no shared state", ONE "apply n2 1 1 a" },
	{ "no shared state", ONE "snap n2 1 1 97" },
	/* 15 */
	{ "Commit rule: a",
		LEADER "ask a;" APPENDS("n2", A) APPENDS("n3", A) CONFIRMS("n2") "apply n1 1 1 a" },
	{ NULL, LEADER "ask a;" APPENDS("n2", A) APPENDS("n3", A) CONFIRMS("n2") CONFIRMS("n3") "apply n1 1 1 a" },
	{ "Commit rule: count", OLD(A) "apply n1 1 1 a" },
	{ NULL, OLD(A ",{}") "apply n1 1 1 a" },
	/* Members that were removed elect nobody in a later term. */
	{ NULL, LEADER WINS("n3", "2") "state n3 l 2 n3 0 0 0; next n3" },
	{ "Quorum: a leader",
		LEADER "drop n5; dropped n5; drop n4; dropped n4;" WINS("n3", "2") "state n3 l 2 n3 0 0 0; next n3" },
	/* A late reply to the earlier change does not bring its members back. */
	{ NULL, LEADER "drop n5; drop n4; dropped n4; dropped n5; state n3 c 2 n3 0 0 0;" VOTE("n2", "2", "n3")
		"state n3 l 2 n3 0 0 0; next n3" },
	{ "Quorum: a leader", LEADER "drop n5; drop n4; dropped n4; dropped n5; state n3 c 2 n3 0 0 0;"
		VOTE("n5", "2", "n3") "state n3 l 2 n3 0 0 0; next n3" },
	/* words of its own */
	{ "Commit rule: a majority", LEADER "ask a;" OWN("n1 n2", ",\"log\":[1]") "apply n1 1 1 a" },
	{ NULL, LEADER "ask a;" APPENDS("n2", A) CONFIRMS("n2") OWN("n1 n3", ",\"log\":[1]") "apply n1 1 1 a" },
	{ NULL, LEADER "ask a;" APPENDS("n2", A) CONFIRMS("n2") APPENDS("n3", A) OWN("n3 n1", ",\"has\":1")
		"apply n1 1 1 a" },
	/* which carry no entry and no acknowledgement */
	{ "Commit rule: a majority", LEADER "ask a;" APPENDS("n2", A) CONFIRMS("n2") APPENDS("n3", A) OWN("n3 n1", "")
		"apply n1 1 1 a" },
	{ "Commit rule: a majority", LEADER "ask a;" APPENDS("n2", A) CONFIRMS("n2") OWN("n1 n3", ",\"round\":1")
		OWN("n3 n1", ",\"round\":1") OWN("n2 n1", ",\"request\":{\"key\":1}") "apply n1 1 1 a" },
	/* or keys of its own */
	{ NULL, LEADER "ask a; msg n1 n2 {\"type\":\"append_entries\",\"term\":1,\"from\":0,\"log\":[{}]};" CONFIRMS("n2")
		OWN("n1 n3", ",\"log\":[1]") "apply n1 1 1 a" },
	{ NULL, LEADER "ask a; msg n1 n2 {\"type\":\"append_entries\",\"term\":1,\"prev_log_index\":0,\"log\":[{}]};"
		CONFIRMS("n2") OWN("n1 n3", ",\"log\":[1]") "apply n1 1 1 a" },
	{ NULL, LEADER "ask a; ask b; msg n1 n2 {\"type\":\"append_entries\",\"term\":1,\"prev_log_index\":0,"
		"\"entries\":\"1 a 1 b\"};" CONFIRMS("n2") OWN("n1 n3", ",\"log\":[1]")
		"apply n1 1 1 a; apply n1 2 1 b" },
	{ NULL, LEADER "ask a; msg n1 n2 {\"type\":\"append_entries\",\"prev_log_index\":0,\"entries\":[{}]};"
		CONFIRMS("n2") OWN("n1 n3", ",\"log\":[1]") "apply n1 1 1 a" },
	{ "Commit rule: a",
		LEADER "ask a;" NOTHING("n2") NOTHING("n3") CONFIRMS("n2") CONFIRMS("n3") "apply n1 1 1 a" },
	{ NULL, LEADER "ask a;" APPENDS("n2", A ",{}") APPENDS("n3", A) CONFIRMS("n3") CONFIRMS("n2") "apply n1 1 1 a" },
};

/* Real processes: a node may write line by line, and be stopped or killed between two of them. */
static const struct story stories_by_the_clock[] = {
	{ "Correct replies: propose_ok", LEADER "ask a; ok n1 1 97; rest; next n1" },
	{ NULL, LEADER "ask a; ok n1 1 97; die n1" },
	{ NULL, LEADER WINS("n2", "2") "state n2 l 2 n2 0 0 0; rest; next n1; apply n1 1 2 -; die n1" },
	/* n3 applies what was committed in term 3, and dies before it reports that term; n1 still thinks that it leads 2. */
	{ NULL, LEADER WINS("n1", "2") "state n1 l 2 n1 0 0 0;" WINS("n2", "3") "state n2 l 3 n2 0 0 0; ask a; apply n3 1 3 -;"
		"die n3; state n1 l 2 n1 0 0 0" },
	{ "Leader Completeness", ONE "die n1;" WINS("n2", "2") "state n2 l 2 n2 0 0 0" },
	/* n2 says yes to a pre-vote while the next request waits, and hears of term 2 before it reads that one. */
	{ NULL, BEGIN ASKS("n1", ",\"pre_vote\":true,\"msg_id\":7") ASKS("n1", ",\"msg_id\":8")
		"msg n2 n1 {\"type\":\"request_vote_ok\",\"term\":1,\"vote_granted\":true,\"in_reply_to\":7};"
		"state n2 f 2 - 0 0 0; rest; next n2" },
	/* n1 has asked twice, and leads by the first answer; for which request that was, nobody can tell. */
	{ NULL, BEGIN "state n1 c 1 n1 0 0 0;" ASKS("n1", ",\"msg_id\":7") "msg n3 n2; state n2 f 1 n1 0 0 0;"
		"msg n2 n1 {\"type\":\"request_vote_ok\",\"term\":1,\"vote_granted\":true,\"in_reply_to\":7};"
		"msg n1 n3 {\"type\":\"request_vote\",\"term\":1};"
		VOTE("n3", "1", "n1") ASKS("n1", ",\"msg_id\":8") "state n1 l 1 n1 0 0 0;"
		"msg n2 n1 {\"type\":\"request_vote_ok\",\"term\":1,\"vote_granted\":true,\"in_reply_to\":8}; rest; next n1" },
	{ "Reporting: every", BEGIN ASKS("n1", ",\"msg_id\":8")
		"msg n2 n1 {\"type\":\"request_vote_ok\",\"term\":1,\"vote_granted\":true,\"in_reply_to\":8}; rest; next n2" },
	/* Its last lines are new, others are old. */
	{ NULL, ONE "ask b; apply n1 2 1 b; ask c; rest; ok n1 3 96354; next n1; apply n1 3 1 c" },
};

/* In virtual time, a report may follow its handler's messages by 120 ms. */
static const struct story stories_with_threads[] = {
	{ NULL, BEGIN "die n1; start n1; msg n1 n2; msg n2 n1; state n1 f 0 - 0 0 0; rest; next n1" },
	{ NULL, BEGIN ASKS("n1", "") SAYS_YES("n1") "next n2; state n2 f 1 n1 0 0 0; rest; next n2" },
	{ NULL, BEGIN ASKS("n1", "") SAYS_YES("n1") "die n2; rest; next n1" },
	{ "Reporting: every", BEGIN ASKS("n1", "") SAYS_YES("n1") "rest; next n2" },
	/* The reply may be for the pre-vote. */
	{ NULL, BEGIN ASKS("n1", ",\"pre_vote\":true") ASKS("n1", "") SAYS_YES("n1") "rest; next n2" },
	{ "Leader Completeness: no vote", BEGIN "state n1 c 1 n1 0 0 0;" ASKS("n1", "") SAYS_YES("n1")
		"state n2 f 1 n1 0 1 0; rest; next n2" },
	/* The report may be older than the acknowledgement, unless it comes too late for that. */
	{ NULL, LEADER "ask a;" APPENDS("n2", "{\"term\":1}") CONFIRMS("n2") "state n2 f 1 n1 0 0 0" },
	{ "Durability: an acknowledged", LEADER "ask a;" APPENDS("n2", "{\"term\":1}") CONFIRMS("n2")
		"rest; state n2 f 1 n1 0 0 0" },
	{ "Durability: an acknowledged", LEADER "ask a;" APPENDS("n2", "{\"term\":1}") CONFIRMS("n2")
		"state n2 f 1 n1 0 1 1; state n2 f 1 n1 0 0 0" },
};

#define BARE_HEARTBEAT "msg n1 n2 {\"type\":\"append_entries\",\"term\":1};"
#define COMMITS(index) "msg n1 n2 {\"type\":\"append_entries\",\"term\":1,\"prev_log_index\":" index \
	",\"prev_log_term\":1,\"entries\":[],\"leader_commit\":" index "};"

/* A log may begin with committed entries. The first append_entries that has a commit index shows how many. */
static const struct story stories_without_reports[] = {
	{ NULL, COMMITS("3") CONFIRMS("n2") COMMITS("3") },
	{ NULL, BARE_HEARTBEAT COMMITS("3") CONFIRMS("n2") COMMITS("3") },
	{ "Commit rule", BARE_HEARTBEAT COMMITS("3") CONFIRMS("n2") COMMITS("4") },
};

static void each_story_ends_as_said(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(stories); i++)
		judge(&stories[i], &fabric_sim, MANNER_LOCKSTEP, RAFT_WHOLE);
	for (size_t i = 0; i < ARRAY_LEN(stories_with_threads); i++)
		judge(&stories_with_threads[i], &fabric_sim, MANNER_OWN_TIME, RAFT_WHOLE);
	for (size_t i = 0; i < ARRAY_LEN(stories_by_the_clock); i++)
		judge(&stories_by_the_clock[i], &fabric_proc, MANNER_UNKNOWN, RAFT_WHOLE);
	for (size_t i = 0; i < ARRAY_LEN(stories_without_reports); i++)
		judge(&stories_without_reports[i], &fabric_sim, MANNER_LOCKSTEP, RAFT_ANY);
}

/* Where whole reports are not asked for, what is there is judged. */
static void partial_reports_are_judged_by_what_they_have(void **state)
{
	(void)state;
	struct teller *w = xcalloc(1, sizeof *w);
	w->play.result = &w->result;
	w->play.spec = &w->spec;
	w->play.ops = &fabric_sim;
	w->play.lab = &lab;
	w->play.test = &test;
	w->play.cluster.manner = &w->play.manner;
	lanes_init(&w->play.lanes, 3, 1);
	arena_init(&w->play.arena);
	w->play.trace = trace_new(&w->play.arena, &w->play.lanes);
	w->play.history = history_new(&w->play.arena);
	if (!setjmp(w->play.stop)) {
		raft_begin(&w->rules, &w->play, RAFT_ANY, lanes_all_nodes(&w->play.lanes));
		happen(w, EVENT_STATE, 0, 0, 0, "state", "{\"type\":\"state\",\"role\":\"leader\",\"term\":3}");
		happen(w, EVENT_STATE, 1, 1, 0, "state", "{\"type\":\"state\",\"keys\":7}");
		assert_int_equal((int)w->rules.leaders, 1);
		happen(w, EVENT_STATE, 2, 2, 0, "state", "{\"type\":\"state\",\"role\":\"leader\",\"term\":3}");
		fail_msg("two leaders of one term went unseen");
	}
	assert_int_equal(strncmp(w->result.rule, "Election Safety", 15), 0);
	result_done(&w->result);
	play_forget_json(&w->play);
	past_free(&w->play);
	trace_free(w->play.trace);
	history_free(w->play.history);
	arena_done(&w->play.arena);
	free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_story_ends_as_said),
		cmocka_unit_test(partial_reports_are_judged_by_what_they_have),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
