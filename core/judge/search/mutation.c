#include "message_mutator.h"

#include <stdio.h>

#include "trace/field.h"

enum { RECENT_VALUES = 4, RECENT_MESSAGES = 24, TRIES = 16 };

/* One message that is being changed. */
struct edit {
	struct mutation *m;
	json_t *doc; /* owned */
	struct buf *what;
};

/* --- random choices --- */

static size_t count_of(const char *const *list)
{
	size_t n = 0;
	while (list && list[n])
		n++;
	return n;
}

/* An index below n; in most draws one of the last `recent`. */
static size_t draw_recent(struct rng *rng, size_t n, size_t recent)
{
	return n - 1 - rng_below(rng, n > recent && rng_below(rng, 4) ? recent : n);
}

/* NULL if no other value is known. */
static const char *other_value(struct mutation *m, const char *old)
{
	size_t fixed = count_of(m->format->values), seen = m->known->values_n;
	for (int i = 0; i < TRIES && fixed + seen; i++) {
		const char *value = !seen || (fixed && rng_below(&m->rng, 4) == 0) ?
			m->format->values[rng_below(&m->rng, fixed)] :
			m->known->values[draw_recent(&m->rng, seen, RECENT_VALUES)];
		if (strcmp(value, old) != 0)
			return value;
	}
	return NULL;
}

static json_int_t off_by_one(json_int_t n, bool up)
{
	return n < INT64_MAX && (up || n <= 0) ? n + 1 : n - 1;
}

/* --- nested messages and certificates --- */

/* Appends every nested value below `j` for which `matches` holds. `key` is the nearest member name above a value. */
static void collect(json_t *j, const char *key, bool (*matches)(const json_t *, const char *key), json_t *found)
{
	for (size_t i = 0; i < json_array_size(j); i++) {
		if (matches(json_array_get(j, i), key))
			json_array_append(found, json_array_get(j, i));
		collect(json_array_get(j, i), key, matches, found);
	}
	for (void *at = json_object_iter(j); at; at = json_object_iter_next(j, at)) {
		const char *name = strcmp(key, "sigs") == 0 ? key : json_object_iter_key(at);
		if (matches(json_object_iter_value(at), name))
			json_array_append(found, json_object_iter_value(at));
		collect(json_object_iter_value(at), name, matches, found);
	}
}

static bool is_signature(const json_t *j, const char *key)
{
	return json_string_length(j) == SIGNATURE_DIGITS &&
		(strcmp(key, "sig") == 0 || strcmp(key, "sigs") == 0 || strcmp(key, "chain") == 0);
}

static bool is_signed_object(const json_t *j, const char *)
{
	return json_string_length(json_get(j, "sig")) || json_object_size(json_get(j, "sigs"));
}

/* Prefers a signature inside the message to the message's own. */
static bool break_signature(struct edit *e)
{
	json_t *all = json_array(), *own = json_get(e->doc, "sig");
	collect(e->doc, "", is_signature, all);
	size_t n = json_array_size(all), pick = n ? rng_below(&e->m->rng, n) : 0;
	json_t *sig = json_array_get(all, pick);
	if (n > 1 && sig == own)
		sig = json_array_get(all, (pick + 1) % n);
	if (sig) {
		char digits[SIGNATURE_DIGITS + 1];
		snprintf(digits, sizeof digits, "%s", json_string_value(sig));
		digits[0] = digits[0] == '0' ? '1' : '0';
		buf_printf(e->what, "%s %.8s... now begins with %c", sig == own ? "its signature" : "the inner signature",
			json_string_value(sig), digits[0]);
		json_string_set(sig, digits);
	}
	json_decref(all);
	return sig != NULL;
}

/* The field's new value, owned by the caller; NULL if there is none. */
static json_t *changed_field(struct mutation *m, const json_t *old)
{
	if (json_is_integer(old))
		return json_integer(off_by_one(json_integer_value(old), rng_below(&m->rng, 2)));
	const char *value = json_string_length(old) ? other_value(m, json_string_value(old)) : NULL;
	return value ? json_string(value) : NULL;
}

static void describe_change(struct buf *what, const char *key, const json_t *old, const json_t *changed)
{
	buf_printf(what, "%s ", key);
	json_print(what, old);
	buf_str(what, " became ");
	json_print(what, changed);
}

/* Changes a signed field in all nested messages and certificates that agree on it, and keeps their signatures. A node
 * that does not verify them sees a quorum that never existed. */
static bool forge_contents(struct edit *e)
{
	const struct byzantine_format *f = e->m->format;
	const char *key = rng_below(&e->m->rng, 2) ? f->value : f->round[rng_below(&e->m->rng, f->round[1] ? 2 : 1)];
	json_t *all = json_array();
	collect(e->doc, "", is_signed_object, all);
	size_t n = json_array_size(all), forged = 0;
	json_t *old = n ? json_incref(json_get(json_array_get(all, rng_below(&e->m->rng, n)), key)) : NULL;
	json_t *changed = changed_field(e->m, old);
	for (size_t i = 0; changed && i < n; i++)
		if (json_equal(json_get(json_array_get(all, i), key), old))
			forged += json_object_set(json_array_get(all, i), key, changed) == 0;
	if (forged) {
		describe_change(e->what, key, old, changed);
		buf_printf(e->what, " in %zu signed part%s inside it, with no new signature", forged,
			forged == 1 ? "" : "s");
	}
	json_decref(changed);
	json_decref(old);
	json_decref(all);
	return forged > 0;
}

/* --- the message's own fields --- */

static bool change_field(struct edit *e, const char *key)
{
	json_t *changed = changed_field(e->m, json_get(e->doc, key));
	if (!changed)
		return false;
	describe_change(e->what, key, json_get(e->doc, key), changed);
	return json_object_set_new(e->doc, key, changed) == 0;
}

/* As in byzantine.c, this 0 may be a field that was never set. */
static bool may_be_unset(const struct edit *e, const char *key)
{
	const char *second = e->m->format->round[1];
	return second && strcmp(key, second) == 0 && json_get_int(e->doc, key, -1) == 0 &&
		!json_string_length(json_get(e->doc, "sig"));
}

static bool change_number(struct edit *e)
{
	const char *const *keys = e->m->format->numbers;
	size_t n = count_of(keys), first = n ? rng_below(&e->m->rng, n) : 0;
	for (size_t i = 0; i < n; i++) {
		const char *entry = keys[(first + i) % n], *type = strchr(entry, ' ');
		char key[NAME_MAX_BYTES];
		snprintf(key, sizeof key, "%.*s", (int)strcspn(entry, " "), entry);
		bool is_used = !type || strcmp(type + 1, json_get_string(e->doc, "type", "")) == 0;
		if (is_used && !may_be_unset(e, key) && json_is_integer(json_get(e->doc, key)))
			return change_field(e, key);
	}
	return false;
}

static bool change_value(struct edit *e)
{
	return change_field(e, e->m->format->value);
}

static bool change_author(struct edit *e)
{
	const struct mutation *m = e->m;
	if (!m->format->author || !json_string_length(json_get(e->doc, m->format->author)))
		return false;
	int other = (m->node + (int)rng_between(&e->m->rng, 1, m->lanes->nodes - 1)) % m->lanes->nodes;
	buf_printf(e->what, "it names %s as its author", lane_name(m->lanes, other));
	return json_object_set_new(e->doc, m->format->author, json_string(lane_name(m->lanes, other))) == 0;
}

/* --- earlier messages --- */

/* Owned by the caller; NULL if there is none. */
static json_t *earlier_message(struct mutation *m)
{
	size_t n = m->known->messages_n;
	return n ? field_document(m->known->messages[draw_recent(&m->rng, n, RECENT_MESSAGES)]) : NULL;
}

static bool replay(struct edit *e)
{
	json_t *old = earlier_message(e->m);
	bool differs = old && !json_equal(old, e->doc);
	json_decref(e->doc);
	e->doc = old;
	buf_printf(e->what, "an earlier %.*s is sent again", NAME_MAX_BYTES, json_get_string(old, "type", "message"));
	return differs;
}

/* Sets those of the round's fields that the object has. */
static void move_to_round(const struct byzantine_format *f, json_t *object, const json_t *current)
{
	for (int i = 0; i < ROUND_KEYS && f->round[i]; i++)
		if (json_is_integer(json_get(object, f->round[i])) && json_is_integer(json_get(current, f->round[i])))
			json_object_set(object, f->round[i], json_get(current, f->round[i]));
}

/* Batches are rare in some protocols, so an old one is used again: its parts now name this message's round and one
 * value, and keep their signatures. */
static bool forge_old_batch(struct edit *e)
{
	const struct byzantine_format *f = e->m->format;
	const struct knowledge *k = e->m->known;
	const char *value = k->batches_n ? other_value(e->m, "") : NULL;
	json_t *batch = value ? field_document(k->batches[rng_below(&e->m->rng, k->batches_n)]) : NULL;
	if (!batch)
		return false;
	json_t *parts = json_array();
	collect(batch, "", is_signed_object, parts);
	move_to_round(f, batch, e->doc);
	for (size_t i = 0; i < json_array_size(parts); i++) {
		move_to_round(f, json_array_get(parts, i), e->doc);
		if (json_is_string(json_get(json_array_get(parts, i), f->value)))
			json_object_set_new(json_array_get(parts, i), f->value, json_string(value));
	}
	buf_printf(e->what, "it becomes an earlier %.*s, with its signed parts changed to this round and the %s \"%s\" but "
		"not signed again", NAME_MAX_BYTES, json_get_string(batch, "type", "message"), f->value, value);
	json_decref(parts);
	json_decref(e->doc);
	e->doc = batch;
	return true;
}

static bool forge(struct edit *e)
{
	return forge_contents(e) || forge_old_batch(e);
}

/* Returns the rest of the group. */
static const char *first_key(const char *group, char key[NAME_MAX_BYTES])
{
	int n = (int)strcspn(group, " ");
	snprintf(key, NAME_MAX_BYTES, "%.*s", n, group);
	return group + n + strspn(group + n, " ");
}

/* Copies the fields in `group` from `old`, if both messages have the first one and differ in it. */
static bool copy_fields(json_t *doc, const json_t *old, const char *group)
{
	char key[NAME_MAX_BYTES];
	for (int copied = 0; *group; copied++) {
		group = first_key(group, key);
		json_t *theirs = json_get(old, key), *ours = json_get(doc, key);
		if (theirs && ours && json_typeof(theirs) == json_typeof(ours) && !json_equal(theirs, ours))
			json_object_set(doc, key, theirs);
		else if (copied == 0)
			return false;
	}
	return true;
}

static bool substitute_certificate(struct edit *e)
{
	const char *const *groups = e->m->format->certificates;
	bool done = false;
	for (int i = 0; groups && i < TRIES && !done; i++) {
		const char *group = groups[rng_below(&e->m->rng, count_of(groups))];
		char key[NAME_MAX_BYTES];
		first_key(group, key);
		json_t *old = json_get(e->doc, key) ? earlier_message(e->m) : NULL;
		done = json_equal(json_get(old, "type"), json_get(e->doc, "type")) && copy_fields(e->doc, old, group);
		if (done)
			buf_printf(e->what, "its \"%s\" comes from an earlier message", key);
		json_decref(old);
	}
	return done;
}

/* --- applying one --- */

static const struct {
	bool (*apply)(struct edit *);
	bool signs; /* the sender is the author of the result, and signs it */
} operators[ALTERED_COUNT] = {
	[ALTERED_NUMBER] = { change_number, true },       [ALTERED_VALUE] = { change_value, true },
	[ALTERED_AUTHOR] = { change_author, true },       [ALTERED_CERTIFICATE] = { substitute_certificate, true },
	[ALTERED_SIGNATURE] = { break_signature, false }, [ALTERED_CONTENTS] = { forge, false },
	[ALTERED_REPLAY] = { replay, false },
};

/* A signature need not cover every field, and the lessons do not ask a node to cope with a relay that changes the
 * others. */
static bool is_relayed(const struct edit *e)
{
	const char *key = e->m->format->author, *author = key ? json_get_string(e->doc, key, "") : "";
	return *author && strcmp(author, lane_name(e->m->lanes, e->m->node)) != 0;
}

static void sign(const struct edit *e)
{
	struct buf body = BUF_EMPTY, text = BUF_EMPTY;
	char digits[SIGNATURE_DIGITS + 1];
	json_print(&body, e->doc);
	signature_of(e->m->keys, lane_name(e->m->lanes, e->m->node), buf_as_slice(&body), &text, digits);
	json_object_set_new(e->doc, "sig", json_string(digits));
	buf_done(&text);
	buf_done(&body);
}

bool mutate(struct mutation *m, enum alteration kind, struct slice message, struct buf *body, struct buf *what)
{
	struct edit e = { m, field_document(message), what };
	assert(operators[kind].apply);
	bool done = e.doc && !(operators[kind].signs && is_relayed(&e)) && operators[kind].apply(&e);
	if (done && operators[kind].signs && m->keys->signs && json_string_length(json_get(e.doc, "sig")))
		sign(&e);
	if (done)
		json_print(body, e.doc);
	json_decref(e.doc);
	return done;
}
