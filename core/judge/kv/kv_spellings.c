#include "kv_spellings.h"

#include <ctype.h>

#include "base/hash_table.h"
#include "judge/lab/live_check.h"
#include "judge/play/live/number_doubt.h"
#include "trace/field.h"

/* The values that some node may take for equal. */
struct lookalikes {
	int64_t spelling, key; /* of the first one's request */
	bool is_mixed;         /* another one was written differently */
	bool is_compared;      /* one of them was a key, or the `from` of a cas */
};

struct lookalike_table {
	struct hash_table index; /* by a scope, and by `loose_number` */
	struct lookalikes *at;
	size_t cap;
};

struct kv_spellings {
	struct lookalike_table keys, values; /* a value's scope is its key */
	struct hash_table skipped;
};

bool kv_is_plain(struct slice value)
{
	int64_t number;
	return value.n && (value.s[0] == '"' || (slice_int(value, &number) && number_is_exact(number)));
}

/* The same for lookalikes. Inside of a list or an object, only numbers are compared loosely. */
static int64_t loose_number(struct play *p, const json_t *value)
{
	const char *text = json_string_value(value);
	while (text && text[0] == '0' && isdigit((unsigned char)text[1])) /* as in a postcode */
		text++;
	json_t *quoted = text ? json_loads(text, JSON_DECODE_ANY, NULL) : NULL;
	int64_t number = quoted ? loose_number(p, quoted) : json_is_true(value);
	if (!quoted && !json_is_boolean(value))
		number = live_value_of(p, value);
	json_decref(quoted);
	return number;
}

/* Lists and objects that differ only in how they are written count as one spelling (kv_op.may_be_refused). */
static int64_t spelling_number(struct play *p, struct slice text, const json_t *value)
{
	if (kv_is_plain(text) || !json_is_number(value))
		return live_value_of(p, value);
	return live_name_number(p, play_text(p, "%.*s", SLICE_ARG(text)));
}

/* Returns its lookalikes if a node may now compare two that differ; or NULL. */
static const struct lookalikes *add_value(struct play *p, struct lookalike_table *t, int64_t scope,
	const struct kv_op *o, struct slice text, bool is_compared)
{
	json_t *value = field_document(text);
	int64_t spelling = spelling_number(p, text, value);
	size_t known = t->index.n, i = pair_number(&t->index, scope, loose_number(p, value));
	json_decref(value);
	if (i == known) {
		t->at = arena_room(play_arena(p), t->at, known, &t->cap, sizeof *t->at);
		t->at[i] = (struct lookalikes){ .spelling = spelling, .key = o->key };
	}
	t->at[i].is_mixed |= t->at[i].spelling != spelling;
	t->at[i].is_compared |= is_compared;
	return t->at[i].is_mixed && t->at[i].is_compared ? &t->at[i] : NULL;
}

bool kv_key_is_skipped(const struct kv *kv, int64_t key)
{
	return kv->spellings && kv->spellings->skipped.n && pair_find(&kv->spellings->skipped, key, 0) != HASH_ABSENT;
}

static void skip_key(struct play *p, struct kv *kv, int64_t key, const char *why)
{
	if (kv_key_is_skipped(kv, key))
		return;
	pair_number(&kv->spellings->skipped, key, 0);
	live_skip_key(p, live_say(p, key), why);
}

static void add_key(struct play *p, const struct kv_op *o, struct slice key)
{
	static const char why[] = "another key looks the same, and correct nodes differ in whether it is the same";
	const struct lookalikes *alike = add_value(p, &o->kv->spellings->keys, 0, o, key, true);
	if (alike) {
		skip_key(p, o->kv, alike->key, why);
		skip_key(p, o->kv, o->key, why);
	}
	if (strchr("[{n", key.s[0]))
		skip_key(p, o->kv, o->key, "correct nodes differ in how they look up a list, an object or null");
}

static void add_field(struct play *p, const struct kv_op *o, struct slice value, bool is_compared)
{
	if (add_value(p, &o->kv->spellings->values, o->key, o, value, is_compared))
		skip_key(p, o->kv, o->key, "a cas compares values that look the same, such as 1 and \"1\", and correct nodes "
			"differ in whether they are equal");
	if (slice_is(value, "null"))
		skip_key(p, o->kv, o->key, "correct nodes differ in whether null is a value or a missing key");
}

void kv_spellings_add(struct play *p, const struct kv_op *o, struct slice request)
{
	struct arena *a = play_arena(p);
	if (!o->kv->spellings) {
		o->kv->spellings = arena_alloc(a, sizeof *o->kv->spellings);
		*o->kv->spellings = (struct kv_spellings){ .keys.index.arena = a, .values.index.arena = a, .skipped.arena = a };
	}
	add_key(p, o, json_member(request, "key"));
	if (o->f != LIN_READ)
		add_field(p, o, json_member(request, o->f == LIN_CAS ? "to" : "value"), false);
	if (o->f == LIN_CAS)
		add_field(p, o, json_member(request, "from"), true);
	if (json_member(request, "create_if_not_exists").s)
		skip_key(p, o->kv, o->key, "the lesson does not say what create_if_not_exists does");
}
