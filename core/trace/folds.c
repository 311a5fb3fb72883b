#include "folds.h"

#include <stdlib.h>

#include "base/array.h"
#include "event_types.h"
#include "log_timestamp.h"
#include "packet_message.h"

enum { FOLD_SLOTS = 16384, FOLD_GAP_S = 5, FOLD_STEADY_COUNT = 3 };

/* The tables are indexed by a hash. A collision only begins a new row. */
struct open_fold {
	uint64_t key, first_seq;
	int64_t last_ns;
};

struct folds {
	uint32_t *count; /* owned; by seq */
	size_t n, cap;
	uint64_t change_seq, request_seq; /* the latest fault or the like, and the latest request of a client */
	struct open_fold open[FOLD_SLOTS];
	bool awaits_reply[FOLD_SLOTS];    /* by the direction of a connection */
};

struct folds *folds_new(void)
{
	return xcalloc(1, sizeof(struct folds));
}

void folds_free(struct folds *f)
{
	if (f)
		free(f->count);
	free(f);
}

uint32_t folds_count(const struct folds *f, uint64_t seq)
{
	return f && seq < f->n ? f->count[seq] : 1;
}

/* FAILURE: a loss or refusal, whose retries come at ever longer intervals. */
enum repeat_kind { REPEAT_ORDINARY, REPEAT_FAILURE, REPEAT_IS_NEWS };

static bool fold_is_open(const struct folds *f, const struct open_fold *fold, int64_t now_ns, enum repeat_kind kind)
{
	if (kind == REPEAT_IS_NEWS || fold->first_seq <= f->change_seq)
		return false;
	bool is_steady = fold->first_seq > f->request_seq || f->count[fold->first_seq] >= FOLD_STEADY_COUNT;
	return kind == REPEAT_FAILURE || (is_steady && now_ns - FOLD_GAP_S * NS_PER_S <= fold->last_ns);
}

static void fold_event(struct folds *f, const struct event *e, uint64_t content, enum repeat_kind kind)
{
	const int facts[] = { e->kind, e->why, e->src, e->dst };
	uint64_t key = hash_bytes(content, facts, sizeof facts);
	struct open_fold *fold = &f->open[key % FOLD_SLOTS];
	if (fold->key != key || !fold_is_open(f, fold, e->t_ns, kind))
		*fold = (struct open_fold){ .key = key, .first_seq = e->seq };
	fold->last_ns = e->t_ns;
	f->count[e->seq] = 0;
	f->count[fold->first_seq]++;
}

static bool *reply_flag(struct folds *f, int src, int dst, uint32_t ports)
{
	const int ends[] = { src, dst };
	return &f->awaits_reply[hash_bytes(ports, ends, sizeof ends) % FOLD_SLOTS];
}

static void fold_packet(struct folds *f, const struct event *e, const struct packet_message *m)
{
	bool *is_awaited = reply_flag(f, e->src, e->dst, m->ports);
	if (packet_message_is_hidden(m, e)) {
		f->count[e->seq] = 0;
	} else if (e->kind == EVENT_DROP || m->is_control) {
		fold_event(f, e, m->content, REPEAT_FAILURE);
	} else if (*is_awaited) {
		fold_event(f, e, m->content, REPEAT_IS_NEWS);
		*is_awaited = false;
	} else {
		fold_event(f, e, m->content, REPEAT_ORDINARY);
		*reply_flag(f, e->dst, e->src, m->ports) |= f->count[e->seq] > 0;
	}
}

static void fold_log_line(struct folds *f, const struct event *e)
{
	struct buf line = BUF_EMPTY;
	log_print_without_timestamp(&line, e->text);
	fold_event(f, e, hash_bytes(0, buf_cstr(&line), line.n), REPEAT_ORDINARY);
	buf_done(&line);
}

void folds_add(struct folds *f, const struct event *e, struct slice body)
{
	f->count = heap_room(f->count, e->seq, &f->cap, sizeof *f->count);
	while (f->n <= e->seq)
		f->count[f->n++] = 1;
	struct packet_message m;
	switch (e->kind) {
	case EVENT_FAULT:
	case EVENT_START:
	case EVENT_EXIT:
	case EVENT_PAUSE:
	case EVENT_RESUME: f->change_seq = e->seq; break;
	case EVENT_SOCK:
	case EVENT_CALL: f->request_seq = e->seq; break;
	case EVENT_NOTE: f->count[e->seq] = !event_is_note(e, NOTE_SHELL_COMMAND); break;
	case EVENT_LOG: fold_log_line(f, e); break;
	case EVENT_SEND: f->count[e->seq] = 0; break; /* its arrival or loss has the row */
	case EVENT_RECV:
	case EVENT_DROP:
		if (packet_message_read(&m, body))
			fold_packet(f, e, &m);
		break;
	default: break;
	}
}
