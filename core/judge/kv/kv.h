/* kv.h - what judges any replicated key-value store: clients that do not give up, one order that explains every answer.
 *
 * An operation is `read {key}`, `write {key,value}` or `cas {key,from,to}`. A client asks a node; when that did not
 * work it asks again, and each request of one operation carries the same pair `session`, `seq`, so that the store can
 * tell a repetition from something new (Raft (extended version), section 8; Ongaro's thesis, section 6.3):
 *
 *   error 11, 14, ...: it did not happen     ->  the node that `leader` names, or the next one, after 50 ms
 *   no answer within 1 s, error 0, error 13  ->  perhaps it did: the next one
 *   10 s after the first request             ->  over: MAYBE; FAILED when every request was definitely refused
 *
 * A session has one operation at a time. After a MAYBE the client takes a new session: a late request of the old one
 * may still be under way. Every value is written once in a run, so a read tells whose write it saw: 3012 is of client
 * 3's 12th operation. In the run's history each request is an op of its own; the operations stand here.
 *
 * Tests are scripts (scene.h) with the words of kv_steps.c. */
#ifndef DLAB_KV_H
#define DLAB_KV_H

#include "judge/check/check_model.h"
#include "judge/play/scene.h"

enum { KV_TRY_MS = 1000, KV_PAUSE_MS = 50, KV_GIVE_UP_MS = 10000, KV_KEYS = 4, KV_KEYS_MAX = 16, KV_BY_HAND = 21 };

struct kv_op {
	struct kv *kv;         /* which it belongs to */
	int f;                 /* LIN_READ, LIN_WRITE, LIN_CAS */
	int64_t key, value;    /* value: write, cas: the new one */
	int64_t from;          /* cas: the value that is expected */
	int64_t result;        /* read: the value, LIN_NIL when there is no such key; cas: 1 done, 0 refused */
	bool no_key;           /* cas: refused with error 20 */
	int64_t session, seq;
	uint8_t status;        /* enum op_status; PENDING: goes on */
	bool perhaps;          /* a request may have been carried out, and nobody said so */
	struct op **tries;     /* its requests; in the run's arena */
	size_t tries_n, tries_cap;
	const struct op *answered; /* the request whose answer counts; NULL: none */
	int64_t give_up_ns;
	lane_set nodes;        /* whom the client asks */
	bool sure;             /* a majority is well meanwhile: it must be answered */
	int next;              /* whom it asks next */
	bool led;              /* `next` is what the last answer named */
	/* Only for typed requests (kv_live.h): */
	bool is_stale;         /* its session has moved on, so a further reply means nothing */
	bool is_ambiguous;     /* correct nodes may write its fields in different ways */
	bool may_be_refused;   /* a cas whose `from` is such a field, so a node may not recognize an equal value */
	bool repeats_value;    /* another update writes the same value to its key */
};

/* What verdicts cite for each property. */
struct kv_sources {
	const char *progress, *exactly_once, *durability, *fresh_reads;
};

struct facts;

struct kv {
	struct kv_op **ops;    /* in the order of their first requests; in the run's arena */
	size_t n, cap;
	int64_t sessions;      /* given so far */
	int clients;           /* of those asked one by one */
	const struct op *answered; /* the last request with a result; NULL: none yet */
	struct kv_client *client[CLIENTS_MAX]; /* of a workload, by client number */
	struct kv_steps *steps; /* kv_steps.c */
	struct kv_spellings *spellings; /* kv_spellings.c */
	const char *(*tell)(struct play *, int node); /* what the lab knows of a node, for verdicts; or NULL */
	/* Where to look when an answer was older than an acknowledged write; lost: no later answer showed that one, so say
	 * something only when the answer is to blame. NULL, or may say NULL */
	const char *(*why_old)(struct play *, const struct op *answer, const struct op *write, bool lost);
	/* Where to look when an acknowledged write is gone; likewise */
	const char *(*why_lost)(struct play *, const struct op *write);
	/* The node that gave the answer led from there on, and nobody else: no vote is to blame. NULL: nobody knows */
	bool (*led_alone)(struct play *, const struct op *answer, uint64_t since);
	const char *restarted; /* what else to ask where a node was killed; or NULL */
	/* Where to look when an operation got no result from a connected majority. NULL, or may say NULL */
	const char *(*why_stalled)(struct play *, const struct kv_op *);
	/* May replace that verdict's claims, if the trace shows which node is to blame. Or NULL */
	void (*claim_stall)(struct play *, const struct kv_op *, struct facts *);
	const char *cas_hint;  /* for a compare-and-set that was not atomic; NULL: it must compare when it is applied */
	/* For a partitioned store: the node to ask, given the one that the client would ask otherwise; or NULL */
	int (*route)(struct play *, const struct kv_op *, int node);
	/* Where to look when a retry was executed again. NULL, or may say NULL */
	const char *(*why_twice)(struct play *, const struct kv_op *);
	int storm_clients;     /* of kv_storm; 0: ten */
	struct kv_sources sources; /* kv_new sets the Raft paper */
	/* For kv_store_words.h: the current leader, how to cut it off (NULL: scene_alone), and the hint for a slow
	 * failover (kv_benchmark.h) */
	lane_set (*leader)(struct play *);
	void (*isolate)(struct play *, lane_set);
	const char *(*why_slow)(struct play *, uint64_t crash, uint64_t end);
	/* The lesson's rule for a property (kv_findings.h) in the circumstances between `since` and `wrong`, which is a
	 * reply or an unanswered request. NULL, or may return 0: the lab's `rules` decide */
	int (*narrower_rule)(struct play *, const char *property, uint64_t since, const struct event *wrong);
};

struct kv_client {
	struct kv *kv;
	int number;            /* of a workload: the client's; else from KV_BY_HAND on */
	int64_t asked;         /* operations so far, also those that are left out */
	int64_t session, seq;
	lane_set nodes;        /* whom it asks */
	int64_t seen[KV_KEYS_MAX]; /* the last value that it saw of a key: what a cas expects */
};

/* One in a play, at its begin. */
struct kv *kv_new(struct play *);
struct kv *kv_of(const struct play *);

/* --- many clients: the callbacks of a struct workload; its arg is a struct kv_load --- */
struct kv_load {
	struct kv *kv;
	lane_set nodes;        /* whom they ask */
	bool sure;
	int first_key, keys;   /* so many, from the first one on */
	unsigned reads, writes;/* percent; the rest are cas */
	int64_t try_ms, give_up_ms; /* they wait so long for an answer, for a result; 0: KV_TRY_MS, KV_GIVE_UP_MS */
	bool guess;            /* a cas may expect what another client is about to write */
};
/* Starts it, as play_workload_start does, with fewer than KV_BY_HAND clients. rate 0: one operation after another. */
void kv_load_start(struct play *, struct kv_load *, const struct workload *);

/* Of the last requests whose result is known, one comes again, at every node: nothing may follow from that. */
void kv_repeat(struct play *, uint64_t draw);

/* --- one by one --- */
struct kv_client *kv_client_new(struct play *, struct kv *, lane_set nodes);
struct kv_op *kv_read(struct play *, struct kv_client *, int64_t key);
struct kv_op *kv_write(struct play *, struct kv_client *, int64_t key);
struct kv_op *kv_cas(struct play *, struct kv_client *, int64_t key, int64_t from);
/* Sends one request of it. */
struct op *kv_try(struct play *, struct kv_op *, int node);
/* Looks at what came of its last request, which has ended. In how many ms to try again; -1: the operation is over. */
int64_t kv_take(struct play *, struct kv_op *);
void kv_add_try(struct play *, struct kv_op *, struct op *request);
/* Takes error 20 or 22 as its result. */
void kv_finish_refused(struct play *, struct kv_op *, const struct op *request);
/* Goes on until it is over. The last request may be under way. */
void kv_finish(struct play *, struct kv_client *, struct kv_op *);
/* The client lets go of an operation that is not over. What it knows of it stays. */
void kv_let_go(struct kv_client *, struct kv_op *);

/* --- telling --- */
/* "the write of 3012", "the read of key 2", "the compare-and-set from 2007 to 3012" */
const char *kv_name(struct play *, const struct kv_op *);
/* "4 requests from 2.001 s on: n1 answered error 11 twice, n2 did not answer" */
const char *kv_story(struct play *, const struct kv_op *);
/* "n1 is leader of term 3, ...; n2 ..." */
const char *kv_tell_nodes(struct play *);
static inline uint64_t kv_call(const struct kv_op *o) { return o->tries_n ? o->tries[0]->call_seq : 0; }
static inline int64_t kv_call_ns(const struct kv_op *o) { return o->tries_n ? o->tries[0]->call_ns : 0; }

/* --- scripts (kv_steps.c) --- */
/* For the words of a lab: { .more = kv_words }. */
extern const struct scene_word kv_words[];
/* Waits for a result; there must be one, as a majority is well. After a storm it waits swarm_recovery_ms longer. */
const struct kv_op *kv_need(struct play *, struct kv_client *, struct kv_op *);
/* A storm (storm.h) of so many ms, and clients as they are in one: they have little patience, ask elsewhere, repeat
 * what was answered, give up, and expect what is not there yet. Then all is mended, and they get their answers. */
void kv_storm(struct play *, int64_t ms, int (*role)(struct play *));
/* The quiet phase: all is mended; a write, and a read of each key, each first at another node. */
void kv_end(struct play *);

/* --- judging (kv_judge.c) --- */
/* Is there one order of all operations that explains every answer? check_linear finds out, key by key, and gives the
 * smallest contradiction: a few operations that have no order whatever the others did. Every value is written once, so
 * mostly it has one of a few well-known shapes, and the verdict names it: a value that nobody wrote; an acknowledged
 * write that is gone; a read that shows an old value; an operation that happened twice; a value that no message can
 * have brought. No verdict when the checker does not find out. */
void kv_judge(struct play *);
/* Whether a log entry, whose format is the learner's own, contains this written number anywhere. */
bool kv_mentions(struct slice entry, struct slice digits);
/* Keeps the place of each client's latest message. Takes any SEND, CALL or REPLY. */
void kv_note_request(uint64_t latest[CLIENTS_MAX], struct play *, const struct event *);
/* The body of its client's latest request, if the event is a reply to that; otherwise s == NULL. */
struct slice kv_latest_request(const uint64_t latest[CLIENTS_MAX], struct play *, const struct event *);
/* The value that a write_ok or cas_ok says is stored; s == NULL for any other reply. */
struct slice kv_acknowledged_value(struct play *, struct slice request, const struct event *reply);

#endif
