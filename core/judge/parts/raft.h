/* raft.h - what a judge of Raft knows of the nodes, and the rules that hold in every test.
 *
 * The rules are judged online, from the nodes' `state` and `apply` reports, from what clients of `propose` hear, and
 * from the messages between nodes where these use the paper's words. Any lab can hold a struct raft and feed it from
 * its `watch`; the run stops at the first broken rule. The rules stand with their words in raft_rules.c and, those
 * about the evidence behind reports, in raft_proof.c.
 *
 * A handler's reports may come in any order, and before or after its messages. So what needs two of them is judged when
 * the node's next handler begins ("settled"). Without lockstep no handler is known to be over, so the same checks
 * follow the trace at a distance (raft_report_delay_ms), and a reply is matched to its request in other ways.
 *
 * Source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (Extended Version), 2014. */
#ifndef DLAB_RAFT_H
#define DLAB_RAFT_H

#include "judge/lab/claims.h"
#include "judge/rules/applied.h"

#define PAPER "Raft (extended version), section "
#define FIGURE_2 "Raft (extended version), Figure 2"
#define THESIS "Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 4"

/* Rows for the `rules` of a lab whose lesson has one rule for all that Raft's reports can show. It also maps the
 * properties "commit rule" and "persistent log". */
#define RAFT_SAFETY_RULES(number) \
	RULE(number, "reporting"), RULE(number, "election safety"), RULE(number, "one vote per term"), \
	RULE(number, "monotonic terms"), RULE(number, "state machine safety"), RULE(number, "leader completeness"), \
	RULE(number, "apply order"), RULE(number, "log durability"), RULE(number, "monotonic commit"), \
	RULE(number, "log order"), RULE(number, "validity"), RULE(number, "persistent term and vote"), \
	RULE(number, "snapshot consistency"), RULE(number, "snapshot durability"), RULE(number, "majorities")

enum raft_role { RAFT_FOLLOWER, RAFT_CANDIDATE, RAFT_LEADER };

/* What a lab asks of the nodes' reports. What is there is judged in any case. */
enum raft_reports {
	RAFT_ANY,      /* nothing */
	RAFT_ELECTION, /* role, term, vote: a node that only elects has no more */
	RAFT_WHOLE
};

struct raft_leader { struct raft_leader *next; int64_t term; int node; uint64_t seq; };

/* The last entry that a follower has acknowledged. Once a later leader may have replaced it, the last committed one. */
struct raft_acknowledged {
	uint64_t seq, handler;   /* of the reply, and of the message that it answers; seq 0: there is none */
	int64_t leader_term, index, term;
	bool was_reported;       /* a report has shown it, so later ones cannot be older than the reply */
	bool was_loaded;         /* the node has had it after a restart */
	bool is_committed;       /* in `leader_term` or earlier, so every later leader has it */
};

/* What the reports of a node say. Places in the trace are 0 while there is none. */
struct raft_node {
	uint64_t start_seq;      /* its last START */
	bool has_restarted;
	uint64_t stopped_seq;    /* its last exit or resume; UINT64_MAX while it is paused */
	uint64_t torn_seq;       /* the note that it was killed between two files */
	uint64_t state_seq;      /* its last report of this life */
	uint64_t first_handler;  /* the first event after init that it has handled in this incarnation */
	uint64_t loaded_seq;     /* its report of a snapshot in init, until that is checked */
	enum raft_role role;
	int64_t term, commit;    /* term: also of earlier lives */
	uint64_t term_seq, commit_seq; /* first report of this term; last one of commit in this life */
	int vote;                /* in `term`; a lane, -1: none reported */
	uint64_t vote_seq;
	int64_t applied_alone;   /* the last index that it applied and that was no snapshot, in this life; 0: none */
	int64_t longest;         /* how far its log surely reached once, in any life */
	uint64_t longest_seq;
	int64_t last_index;      /* by its last report; -1: not told */
	int64_t woke;            /* where its log ended in the first report of this life; -1: not told yet */
	int64_t kept, kept_alone; /* what it had applied before the handler that runs, and what of it was no snapshot */
	uint64_t kept_seq;
	struct raft_acknowledged acknowledged; /* also in earlier lives */
	uint64_t newest_message; /* the latest SEND among the messages that it has received from nodes */
	int64_t heard_term;      /* the highest term among those messages, except votes and requests for them */
	unsigned candidacies, victories; /* terms in which it was candidate, leader */
	int64_t first_candidate, last_candidate; /* terms */
	/* Of the handler that runs, or ran last: to be judged when the next one begins. */
	int64_t fresh_index, fresh_term; /* the last entry applied in it; 0: none */
	uint64_t fresh_seq;
	struct raft_vote *given;         /* votes that it sent in it */
	bool is_unsettled;
};

/* --- the evidence behind reports (raft_proof.c) --- */

struct raft_vote {
	struct raft_vote *next, *untold; /* untold: of a node's handler */
	int64_t term;
	int voter, candidate;
	uint64_t seq;            /* of the report; 0: none */
	uint64_t granted;        /* the paper's message, where it was sent; 0: it was not */
};

/* Of a leader's entries at a follower, in one term: up to where they came, were accepted, and known to be. */
struct raft_copy {
	int64_t term, carried, accepted, confirmed;
	uint64_t accepted_seq;   /* of the reply that raised `accepted`; 0: that is only an upper bound */
	int64_t unanswered;      /* append_entries that came, less the append_entries_ok that were sent */
	uint64_t msg;            /* the last append_entries that came */
	int64_t reach;           /* and up to where it went */
};

/* The members may be these. */
struct raft_configs { lane_set set[32]; size_t n; };

struct raft_proof {
	struct raft_configs config;  /* in any term */
	struct raft_configs present; /* in terms after `settled`: then all changes that were asked for were answered */
	struct raft_configs acknowledged; /* in the replies since the last moment when no change was pending */
	int64_t settled;             /* 0: they are those of the start */
	struct { int client; int64_t msg_id; } change[16]; /* asked for, and not answered */
	size_t changes;
	struct { int64_t term, index; } own[NODES_MAX]; /* the first entry of its own that a candidate makes if it wins */
	struct raft_vote *votes;     /* the last one first */
	struct raft_copy *copy;      /* [leader * nodes + follower] */
	int64_t confirmed;           /* the last index that a majority has confirmed to a leader, with one of its own term */
	struct { int64_t index, term; int leader; } counted; /* likewise, with older ones only */
	int64_t leader_term;         /* the highest in any append_entries */
	bool spoken, foreign;        /* the paper's words were used; some message did not show exactly what was stored */
	bool may_count_from_zero;    /* the indexes in messages may be one lower than those in reports */
	/* The first reason why a message could not be read for the checks on elections, or on logs; or NULL. */
	const char *unread_for_elections, *unread_for_logs;
	const char *unseen_copies;   /* likewise, why not even an upper bound on a follower's entries is known */
	bool allows_commit_by_all;   /* an entry of an earlier term is committed once every node has it (section 5.4.2) */
	bool has_no_pre_votes;       /* every request_vote asks for a real vote; MIT's shim knows that from the types */
	const char *other_type;      /* likewise, for the first one of an unknown type that was not empty */
	bool has_granted;            /* a message has certainly granted a vote */
	bool has_unclear_vote;       /* without lockstep, one may have granted a vote or a pre-vote */
	bool has_matched;            /* the request of an append_entries_ok was known */
	uint8_t word[TYPES_MAX];     /* which one a type is */
};

/* The terms of the entries that append_entries messages have carried (raft_logs.c). */
struct raft_sent {
	struct raft_sent_entry { int64_t term, leader_term; uint64_t seq; bool is_committed; } *at; /* from index 1 */
	size_t n, cap;
	int64_t commit; /* the highest leader_commit */
	bool has_begun; /* some node has sent an append_entries with a position */
};

/* All lists are in the run's arena. */
struct raft {
	enum raft_reports reports;
	lane_set outsiders;          /* nodes of other Raft groups, whose events are ignored */
	bool folds;                  /* the lab may say that its test wants snapshots: then hints suspect them */
	bool hides_logs;             /* the reports come from MIT's shim, which sees neither logs nor commit indexes */
	bool allows_any_vote;        /* a vote for an outdated log counts as a violation only if that candidate wins */
	struct raft_proof proof;
	struct raft_node node[NODES_MAX];
	struct applied log;          /* what was proposed, and what nodes have applied */
	struct raft_sent sent;       /* only where reports are optional */
	struct raft_leader *leader;  /* the leaders so far, the last one first */
	size_t leaders;
	struct raft_reach *reach;    /* per term of those that applied: the greatest index applied in it */
	int64_t top_term;            /* the greatest that any node reported */
	uint64_t judged_seq;         /* without lockstep: the last event whose reports were all due */
};

/* Takes in what was traced since the start of the run. Call it first in `play`, before play_set_data.
 * `members`: at first. */
void raft_begin(struct raft *, struct play *, enum raft_reports asked, lane_set members);
/* The same for one of several Raft groups in a cluster. Reports are optional. */
void raft_begin_group(struct raft *, struct play *, lane_set members);
/* The last index that a node has applied in this term or an earlier one. Every later leader has that entry. */
int64_t raft_committed_by(const struct raft *, int64_t term);
/* Whether this applied entry precedes every election and every command. Many libraries start each log with such
 * entries, which hold the initial configuration. They need no leader and no acknowledgements. */
bool raft_is_initial_entry(const struct raft *, int64_t index);
/* From `watch`. */
void raft_watch(struct raft *, struct play *, const struct event *);
/* How long after a handler's other output its reports may come. It is 0 in lockstep. */
int64_t raft_report_delay_ms(const struct play *);
/* Before raft_end: lets the nodes finish the reports that they owe. */
void raft_await_reports(struct play *);
/* At the end of a play: what still waits to be judged. */
void raft_end(struct raft *, struct play *);
/* The node that is up and reports leader of the greatest term; -1: none. */
int raft_leader(const struct raft *, const struct play *);
/* "n1 is candidate in term 9, was candidate in 7 of the terms 1 to 9, and never leader" */
const char *raft_story(struct play *, const struct raft *, int node);

/* Whether this fabric can tear a step. If so, it is ready to from now on. If not, that is reported as skipped. */
bool raft_can_tear(struct play *);
/* Crashes the node after the first file write of its last step, loses what it sent, restarts it and heals the
 * network. */
void raft_tear(struct raft *, struct play *, int node);

/* --- raft_logs.c --- */
#define RAFT_KEPT_ENTRIES "the check that an acknowledged entry stays in the log"
void raft_logs_message(struct raft *, struct play *, const struct event *);
void raft_logs_report(struct raft *, struct play *, const struct event *, int64_t last_index, int64_t last_term);
void raft_logs_votes(const struct raft *, struct play *, const struct raft_vote *given);
/* A vote that is known only from this report. */
void raft_logs_reported_vote(const struct raft *, struct play *, const struct event *);

/* --- raft_reports.c --- */
/* An entry that no node had applied before. */
void raft_reports_applied(const struct raft *, struct play *, const struct event *, int64_t index);
/* Reports the checks on logs that these messages did not allow. */
void raft_reports_skipped_for_logs(const struct raft *, struct play *);
/* At the end of a run: those, and the checks on elections. */
void raft_reports_skipped(const struct raft *, struct play *);

/* --- raft_proof.c --- */
/* In any configuration that clients have asked for. */
bool raft_proof_is_majority(const struct raft_proof *, lane_set);
/* By the reply's id. Without one, `asked` must be the last message that its node was given. */
bool raft_is_answer_to(const struct play *, const struct event *answer, const struct event *asked);
/* The SEND of the request that a reply answers, if that is certain and it has this type; or NULL. */
const struct event *raft_request_of(const struct play *, const struct event *reply, const char *type);
void raft_proof_begin(struct raft_proof *, struct play *, lane_set members);
void raft_proof_reconfigure(struct raft_proof *, struct play *, const struct event *);
/* An answer to a client; top_term: the greatest that any node has reported, or -1 if this node is in an earlier one. */
void raft_proof_reconfigured(struct raft_proof *, struct play *, const struct event *, int64_t top_term);
/* A report: where the log of that node ends in that term. */
void raft_proof_log(struct raft_proof *, int node, int64_t term, int64_t last_index, int64_t last_term);
/* The report of a node's vote for that candidate; 0: there is none. */
uint64_t raft_proof_voted(const struct raft_proof *, int64_t term, int voter, int candidate);
/* The nodes whose reported votes can have reached that leader before it was elected. */
lane_set raft_proof_voters(const struct raft_proof *, struct play *, const struct raft_leader *);
/* Up to where that follower may have said yes to the leader of that term. */
int64_t raft_proof_accepted(const struct raft_proof *, const struct play *, int follower, int64_t term);
/* Notes what was reported. */
void raft_proof_vote(struct raft_proof *, struct play *, const struct event *, int64_t term, int candidate);
/* Notes what was said from node to node; a vote that is given is put before `given`. */
void raft_proof_message(struct raft_proof *, struct play *, const struct event *, struct raft_vote **given);
/* Judge: a leader, the votes that a node gave, an entry that nobody had applied before. */
void raft_proof_elected(const struct raft_proof *, struct play *, const struct raft_leader *, enum raft_reports);
void raft_proof_elected_with(const struct raft_proof *, struct play *, const struct raft_leader *,
	lane_set may_not_report);
void raft_proof_given(const struct raft_proof *, struct play *, const struct raft_vote *given, enum raft_reports);
void raft_proof_applied(const struct raft_proof *, struct play *, const struct event *, int64_t index, int64_t term);
/* Claims what each follower has acknowledged to the latest leader that it has heard. */
struct facts;
void raft_proof_claim_copies(const struct raft_proof *, struct play *, struct facts *);

#endif
