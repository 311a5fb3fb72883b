#include "snapshot_index.h"

#include <stdlib.h>

enum { LOOK_BACK = 4096 };

static void free_key(void *key)
{
	board_done(key);
	free(key);
}

void boards_init(struct boards *b, const struct lanes *lanes)
{
	snapshot_index_init(&b->keys, BOARDS_KEYS, BOARDS_BYTES, free_key);
	board_init(&b->end, lanes);
	board_init(&b->now, lanes);
}

void boards_done(struct boards *b)
{
	snapshot_index_done(&b->keys);
	board_done(&b->end);
	board_done(&b->now);
	*b = (struct boards){ 0 };
}

void boards_see(struct boards *b, const struct lanes *lanes, const struct event *e)
{
	board_apply(&b->end, lanes, e);
	if (e->seq % b->keys.interval != 0)
		return;
	struct board *key = xmalloc(sizeof *key);
	board_init(key, lanes);
	board_copy(key, &b->end);
	snapshot_index_add(&b->keys, key, key->seq, board_bytes(key));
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
	const struct board *key = b->end.seq <= seq ? &b->end : snapshot_index_find(&b->keys, seq);
	if (b->now.seq > seq || (key && key->seq >= b->now.seq)) { /* a guess below gives way to the survey */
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
