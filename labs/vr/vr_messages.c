#include "vr.h"

#include "array.h"
#include "canon.h"
#include "claims.h"
#include "field.h"
#include "wording.h"

enum { OP_MAX = 100000 }; /* far more than any test has requests */
enum { VIEW = 1, OP = 2, COMMIT = 4, LAST_NORMAL = 8, REQUEST = 16, LOG = 32, NONCE = 64 };

static const struct format {
	const char *type, *text;
	unsigned fields;
} formats[VR_KINDS] = {
	[VR_PREPARE] = { "prepare", "{view, op, request, commit}", VIEW | OP | REQUEST | COMMIT },
	[VR_PREPARE_OK] = { "prepare_ok", "{view, op}", VIEW | OP },
	[VR_COMMIT] = { "commit", "{view, commit}", VIEW | COMMIT },
	[VR_NEW_STATE] = { "new_state", "{view, log, op, commit}", VIEW | LOG | OP | COMMIT },
	[VR_START_VIEW_CHANGE] = { "start_view_change", "{view}", VIEW },
	[VR_DO_VIEW_CHANGE] = { "do_view_change", "{view, log, last_normal, commit}", VIEW | LOG | LAST_NORMAL | COMMIT },
	[VR_START_VIEW] = { "start_view", "{view, log, commit}", VIEW | LOG | COMMIT },
	[VR_RECOVERY] = { "recovery", "{nonce}", NONCE },
	[VR_RECOVERY_RESPONSE] = { "recovery_response", "{view, nonce}, and from a primary also {log, commit}",
		VIEW | NONCE },
};

[[noreturn]] static void fail_format(struct play *p, const struct vr_message *m, const char *key, const char *what)
{
	static const struct wording malformed = { "Message format: VR messages have the required fields",
		SOURCE_GUIDE, "{x} {y}", "{a} sent {z}, but {w}",
		"the grader reads these messages. Compare the fields with the tables in the guide", .kind = FINDING_OTHER,
		.lesson_rule = RULE_FORMAT, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "sent a malformed {x}") } };
	bool lacks_state = m->kind == VR_RECOVERY_RESPONSE && strcmp(key, "log") == 0 && !json_member(m->e->text, key).s;
	(play_fail_as)(p, &malformed, &(struct facts){
		.at = { m->e->seq }, .text = { m->type, formats[m->kind].text, play_quote(p, m->e->text),
		play_text(p, "\"%s\" must be %s", key, what) }, .hint = !lacks_state ? NULL : "{a} is the primary of that "
		"view. Does it respond only in normal status, and then add its log, even an empty one?" });
}
#define fail_format(p, ...) fail_format(CHECK_HERE(p), __VA_ARGS__)

static int64_t need_number(struct play *p, const struct vr_message *m, const char *key)
{
	int64_t n = field_int_or(m->e->text, key, -1);
	if (n < 0 || n > INT64_MAX / 2)
		fail_format(p, m, key, "0 or a positive integer");
	return n;
}

static struct slice need_value(struct play *p, const struct vr_message *m, const char *key)
{
	struct slice value = json_member(m->e->text, key);
	if (!value.s)
		fail_format(p, m, key, "present");
	return value;
}

/* Go encodes an empty slice as null. */
static void read_log(struct play *p, struct vr_message *m)
{
	struct slice log = need_value(p, m, "log"), entry;
	if (slice_is(log, "null"))
		return;
	if (log.s[0] != '[')
		fail_format(p, m, "log", "a list");
	for (size_t pos = 0, cap = 0; json_item_next(log, &pos, &entry);)
		ARENA_APPEND(play_arena(p), m->entries, m->entries_n, cap, entry);
}

static void read_fields(struct play *p, struct vr_message *m)
{
	unsigned fields = formats[m->kind].fields;
	m->view = fields & VIEW ? need_number(p, m, "view") : 0;
	if (m->kind == VR_RECOVERY_RESPONSE && vr_primary(p, m->view) == m->e->src)
		fields |= LOG | COMMIT;
	if (fields & LOG)
		read_log(p, m);
	if (fields & REQUEST) {
		m->entries = arena_alloc(play_arena(p), sizeof *m->entries);
		m->entries[m->entries_n++] = need_value(p, m, "request");
	}
	m->op = fields & OP ? need_number(p, m, "op") : m->entries_n;
	if (m->op < m->entries_n || m->op > OP_MAX + (int64_t)m->e->seq) /* a served run can have more */
		fail_format(p, m, "op", "a position in the log, counted from 1");
	m->commit = fields & COMMIT ? need_number(p, m, "commit") : 0;
	m->last_normal = fields & LAST_NORMAL ? need_number(p, m, "last_normal") : 0;
	m->nonce = fields & NONCE ? need_value(p, m, "nonce") : SLICE_NONE;
}

struct vr_message *vr_message_read(struct play *p, const struct event *e)
{
	struct slice type = trace_type_name(play_trace(p), e->type);
	for (int kind = 0; kind < VR_KINDS; kind++) {
		if (!slice_is(type, formats[kind].type))
			continue;
		struct vr_message *m = arena_alloc(play_arena(p), sizeof *m);
		*m = (struct vr_message){ .e = e, .kind = (enum vr_kind)kind, .type = formats[kind].type };
		read_fields(p, m);
		return m;
	}
	return NULL;
}
