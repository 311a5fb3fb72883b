/* checked_history.h - the history that one live check sees: copies of the run's requests of the check's types.
 *
 * A request that the lab does not define, or a malformed one, may have any effect. It stays out of the history, and
 * stops the check if the node replies with anything but a definite refusal. Until then, a violation proves nothing.
 *
 * Except for checked_history_init, the functions are called while the check is running, so the play has its history. */
#ifndef DLAB_CHECKED_HISTORY_H
#define DLAB_CHECKED_HISTORY_H

#include "live_check.h"

struct checked_history {
	struct {
		const struct history *history; /* borrowed; NULL: none */
		size_t copied;
	} source[2];           /* the run's, and in a fork that of the user's own requests */
	struct open_request {
		const struct op *original;
		struct op *copy;   /* NULL if it stays out of the history */
		const char *why;   /* it does; NULL: it is malformed or unknown */
		bool only_doubts;  /* if it is not refused, the check goes on in doubt */
		struct op *part;   /* `original`, if that is one node's part of a request to all */
	} *open;               /* owned; the pending ones */
	size_t open_n, open_cap;
	struct overdue_request *overdue[CLIENTS_MAX]; /* in the run's arena; each client's timeouts, the newest first */
	uint64_t matched;       /* the last event that was compared with those */
	uint64_t judged_before; /* for live_is_judged. The monitor advances it, and a reply moves it back to its request */
	uint64_t *validated;    /* borrowed; the last reply whose format any check has seen */
	const struct op *to_all[CLIENTS_MAX]; /* each client's last request to all nodes, if that is split */
	uint64_t scanned;      /* for its parts */
	const struct op *current; /* the request that the check is examining, for its messages; or NULL */
	json_t *unique;        /* owned; for each text of live_need_unique, the index of its request */
	json_t *texts, *indexes; /* owned; of live_index_of */
};

/* The type is among the check's `requests`, which is not NULL. "*" lists even those that the lab does not define. */
bool live_check_lists(const struct live_check *, struct slice type);
void checked_history_init(struct checked_history *, const struct play *, uint64_t *validated);
void checked_history_done(struct checked_history *);
/* Takes in new requests and replies, and gives them to the check. True if a request has got a reply. */
bool checked_history_update(struct checked_history *, struct play *, const struct live_check *);
/* Why a violation would prove nothing now: a pending request, which becomes `current`, may have any effect. */
const char *checked_history_doubt(struct checked_history *, struct play *);
bool checked_history_is_unique(struct checked_history *, struct play *, struct op *, const char *what);
/* The request that the check's `request` has just been given. */
void checked_history_exclude(struct checked_history *, struct op *, const char *why, bool only_doubts);

#endif
