#include "boards.h"

#include <stdlib.h>

enum { FIRST_EVERY = 1024, LOOK_BACK = 4096 };

void boards_init(struct boards *b, const struct lanes *lanes)
{
	*b = (struct boards){ .every = FIRST_EVERY };
	board_init(&b->end, lanes);
	board_init(&b->now, lanes);
}

static void free_key(struct board *key)
{
	board_done(key);
	free(key);
}

void boards_done(struct boards *b)
{
	for (int i = 0; i < b->keys; i++)
		free_key(b->key[i]);
	board_done(&b->end);
	board_done(&b->now);
	*b = (struct boards){ 0 };
}

static void thin_out(struct boards *b)
{
	int kept = 0;
	for (int i = 0; i < b->keys; i++) {
		if (i % 2) {
			b->key[kept++] = b->key[i];
		} else {
			b->bytes -= board_bytes(b->key[i]);
			free_key(b->key[i]);
		}
	}
	b->keys = kept;
	b->every *= 2;
}

static void keep_key(struct boards *b, const struct lanes *lanes)
{
	size_t bytes = board_bytes(&b->end); /* varies with its pictures */
	while (b->keys == BOARDS_KEYS || (b->keys > 0 && b->bytes + bytes > BOARDS_BYTES))
		thin_out(b);
	b->bytes += bytes;
	struct board *key = xmalloc(sizeof *key);
	board_init(key, lanes);
	board_copy(key, &b->end);
	b->key[b->keys++] = key;
}

void boards_see(struct boards *b, const struct lanes *lanes, const struct event *e)
{
	board_apply(&b->end, lanes, e);
	if (e->seq % b->every == 0)
		keep_key(b, lanes);
}

/* The nearest snapshot that is not after seq; NULL: the empty board. */
static const struct board *nearest(const struct boards *b, uint64_t seq)
{
	const struct board *best = NULL;
	for (int i = 0; i < b->keys && b->key[i]->seq <= seq; i++)
		best = b->key[i];
	return b->end.seq <= seq ? &b->end : best;
}

static void empty(struct board *b, const struct lanes *lanes, uint64_t seq)
{
	board_done(b);
	board_init(b, lanes);
	b->seq = seq;
}

static void apply_to_board(void *board, const struct lanes *lanes, const struct event *e)
{
	board_apply(board, lanes, e);
}

const struct board *boards_at(struct boards *b, struct source *s, uint64_t seq)
{
	const struct lanes *lanes = source_lanes(s);
	const struct board *key = nearest(b, seq);
	if (b->now.seq > seq || (key && key->seq > b->now.seq)) {
		if (key)
			board_copy(&b->now, key);
		else
			empty(&b->now, lanes, 0);
	}
	if (seq - b->now.seq > LOOK_BACK && b->end.seq < seq) /* the survey comes later */
		empty(&b->now, lanes, seq - LOOK_BACK);
	source_each(s, (struct event_selection){ b->now.seq + 1, seq, BOARD_KINDS }, apply_to_board, &b->now);
	b->now.seq = seq;
	return &b->now;
}
