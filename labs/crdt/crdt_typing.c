/* crdt_typing.c - two isolated nodes each type a phrase at the same place, and neither phrase may be split.
 *
 * Some words repeat, so a word cannot serve as its own ID. All words here are JSON strings. */
#include "crdt.h"

#include "buf_take.h"
#include "calls.h"
#include "op_claims.h"

enum { WORDS_MAX = 12, AT_THE_END = -1 };

struct round {
	const char *phrase[2][WORDS_MAX + 1]; /* of each node, ended by NULL */
	int index;
	bool replaces;    /* n1 first deletes the word before that index, while n2 types after it */
	const char *hint; /* NULL: the usual one */
};

#define W(word) "\"" #word "\""
#define TEN(s) s s s s s s s s s s

static const struct round rounds[] = {
	{ { { W(the), W(red), W(fox), W(and) }, { W(the), W(old), W(dog), W(and) } }, .index = 1 },
	{ { { W(a), W(b), W(c), W(d), W(e), W(f), W(g), W(h), W(i), W(j), W(k), W(l) }, { W(x), W(y) } }, .index = 0 },
	{ { { W(so), W(so) }, { W(so), W(so) } }, .index = AT_THE_END,
		.hint = "both nodes typed the same words at the same place. Does each insert get an ID of its own?" },
	{ { { W(big), W(cat) }, { W(grey), W(owl), W(too) } }, .index = 2, .replaces = true,
		.hint = "n1 deleted the word that n2 typed after. Does a tombstone keep its place and its children?" },
};

static const struct round unusual_words =
	{ { { "\"\"", "\"two words\"", "\"\\\"quoted\\\", \\\\ and\\n\"", "\"null\"" },
		{ "\"na\\u00efve \\ud83d\\ude00\"", "\"" TEN(TEN("long")) "\"", "\"1:n1\"" } }, .index = 3,
		.hint = "a word can be any string. Does an empty or long one, or one with quotes or spaces, reach the other "
			"node unchanged?" };

/* The elements of a JSON array, each followed by a comma. */
static const char *say_words(struct play *p, const json_t *list, size_t from, size_t to)
{
	struct buf b = BUF_EMPTY;
	for (size_t i = from; i < to; i++) {
		json_print(&b, json_array_get(list, i));
		buf_char(&b, ',');
	}
	return buf_take(play_arena(p), &b).s;
}

static const char *text_of(struct play *p, const struct op *read, size_t from, size_t to)
{
	if (!call_fits(SLICE("[text]"), crdt_value(p, read)))
		crdt_fail_format(p, read, "a list of strings");
	size_t n = json_array_size(crdt_value(p, read));
	return say_words(p, crdt_value(p, read), from, to < n ? to : n);
}

/* Returns the phrase in the form of say_words. */
static const char *type_phrase(struct play *p, int node, size_t index, const char *const *words)
{
	const char *phrase = "";
	for (; *words; words++) {
		crdt_wait(p, play_send(p, node, "{\"type\":\"insert\",\"index\":%zu,\"word\":%s}", index++, *words));
		phrase = play_text(p, "%s%s", phrase, say_words(p, play_json(p, slice_of(play_text(p, "[%s]", *words))), 0, 1));
	}
	return phrase;
}

static const char *as_list(struct play *p, const char *words)
{
	return play_text(p, "[%.*s]", (int)strlen(words) - 1, words);
}

static void play_round(struct play *p, const struct round *round)
{
	const struct op *before = crdt_wait(p, play_send(p, 0, CRDT_READ));
	size_t index = round->index == AT_THE_END ? json_array_size(crdt_value(p, before)) : (size_t)round->index;
	size_t kept = index - round->replaces;
	const char *start = text_of(p, before, 0, kept), *end = text_of(p, before, index, SIZE_MAX);
	play_cut(p, CUT_ALL_AND_SERVICES);
	if (round->replaces)
		crdt_wait(p, play_send(p, 0, "{\"type\":\"delete\",\"index\":%zu}", kept));
	const char *first = type_phrase(p, 0, kept, round->phrase[0]), *second = type_phrase(p, 1, index, round->phrase[1]);
	crdt_sync(p);
	need_same_values(p, false, round->hint ? round->hint :
		"what orders two words that were inserted at the same place: their IDs, or their arrival?");
	const struct op *read = crdt_wait(p, play_send(p, 0, CRDT_READ));
	const char *text = text_of(p, read, 0, SIZE_MAX), *one = play_text(p, "%s%s%s%s", start, first, second, end),
		*other = play_text(p, "%s%s%s%s", start, second, first, end);
	if (!play_is_partial(p) && strcmp(text, one) != 0 && strcmp(text, other) != 0)
		FAIL_OPS(p, OPS(read), .rule = strlen(text) != strlen(one) ? "text contents: each word is there once" :
			"no interleaving: concurrently typed phrases stay in one piece", .kind = FINDING_SAFETY,
			.expected = play_text(p, "the phrases %s and %s from index %zu on, in either order, and no other change",
				play_quote(p, slice_of(as_list(p, first))), play_quote(p, slice_of(as_list(p, second))), kept),
			.seen = crdt_say_value(p, read), .hint = round->hint ? round->hint :
			"is each word attached to the ID of the word before it, rather than to a position or to its spelling?",
			.lesson_rule = strlen(text) != strlen(one) ? RULE_TEXT_CONTENTS : RULE_NO_INTERLEAVING,
			.subject = SUBJECT("index", play_text(p, "%zu", kept), 0), .claims = { CLAIM_WRONG(read->return_seq,
				strlen(text) != strlen(one) ? "has other words there" : "mixed the two phrases") });
}

/* More words than a small table or batch holds. Only the last ones are typed from left to right, because a design may
 * give each word an ID that grows with the length of its phrase. */
void text_play_long(struct play *p)
{
	enum { WORDS = 140, PHRASE = 36 };
	const char *words[WORDS + 1] = { NULL };
	for (int i = 0; i < WORDS; i++)
		words[i] = play_text(p, "\"%d\"", i);
	const char *rest = text_of(p, crdt_wait(p, play_send(p, 1, CRDT_READ)), 0, SIZE_MAX);
	play_cut(p, CUT_ALL_AND_SERVICES);
	const char *expected = play_text(p, "%s%s", type_phrase(p, 1, 0, words + WORDS - PHRASE), rest);
	for (int i = WORDS - PHRASE; i-- > 0;)
		expected = play_text(p, "%s%s", type_phrase(p, 1, 0, (const char *const[]){ words[i], NULL }), expected);
	crdt_sync(p);
	for (int node = 1; node >= 0; node--) {
		const struct op *read = crdt_wait(p, play_send(p, node, CRDT_READ));
		if (strcmp(text_of(p, read, 0, SIZE_MAX), expected) != 0)
			FAIL_OPS(p, OPS(read), .rule = "no lost updates: a word stays until it is deleted", .kind = FINDING_SAFETY,
				.expected = "the 140 words \"0\" to \"139\" that n2 inserted at the start, and then the earlier text",
				.seen = play_text(p, "%zu words: %s", json_array_size(crdt_value(p, read)), crdt_say_value(p, read)),
				.hint = "is there a limit on the words in the text or in a message, or on the depth of the tree?",
				.lesson_rule = RULE_TEXT_CONTENTS, .subject = SUBJECT("request", "read", read->call_seq),
				.claims = { claim_wrong_result(p, read, "value") });
	}
}

void text_play_typing(struct play *p)
{
	type_phrase(p, 0, 0, (const char *const[]){ W(see), W(me), NULL });
	crdt_sync(p);
	for (size_t i = 0; i < ARRAY_LEN(rounds); i++)
		play_round(p, &rounds[i]);
}

void text_play_unusual(struct play *p)
{
	play_round(p, &unusual_words);
}
