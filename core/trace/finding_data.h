/* finding_data.h - what a failed check knows besides its sentences: the rule, the subject, and each node's claim.
 *
 * A check states these once (claims.h). The verdict, the pictures, JSON output and a student's page all read them from
 * the member "finding" of the run's explanation:
 *
 *   "lesson_rule"  the number of the lesson's rule; absent if it has none
 *   "property"     the name of a shared check's property, or "protocol"; absent otherwise
 *   "subject"      {kind, name, origin, limit?}; absent if the finding has none, as for a message budget
 *   "claims"       [{node, says, seq, wrong, lacks}], in the order of the trace. Those without an event come last
 *
 * Runs of releases before 0.6.0 have no such member, and older labs and grader programs give an empty one. */
#ifndef DLAB_FINDING_DATA_H
#define DLAB_FINDING_DATA_H

#include "base/json.h"
#include "trace.h"

/* The property of a check that enforces the manual's page on the protocol, which holds in every lab. */
#define PROPERTY_PROTOCOL "protocol"
/* How a finding's source begins if the rule is the lesson's own: SOURCE_GUIDE ", part 2". A short verdict leaves such a
 * source out if it names the lesson's rule anyway. */
#define SOURCE_GUIDE "the lab's guide"

enum { FINDING_CLAIMS_MAX = 8 };

struct finding_subject {
	const char *kind; /* a noun: "key", "value", "log index", "term", "transaction", "node"; NULL: no subject */
	const char *name; /* as in the messages, without quotes: "7", "n2" */
	uint64_t origin;  /* the request or other event that introduced it; 0: none */
	int64_t limit;    /* of an amount: the most that a node may have; 0: none */
};

struct finding_claim {
	uint64_t seq;     /* the event that shows it; 0: the claim is that something did not happen */
	const char *says; /* a few words that follow the node's name: "acknowledged it"; NULL: no claim */
	int node;         /* a lane. A check sets it only without an event; otherwise it follows from the event */
	bool is_wrong;    /* this claim breaks the rule */
	bool lacks;       /* the event should contain the subject, and does not */
};

struct finding_data {
	int lesson_rule;      /* 0: none */
	const char *property; /* or NULL */
	struct finding_subject subject;
	struct finding_claim claims[FINDING_CLAIMS_MAX];
};

size_t finding_claim_count(const struct finding_data *);
/* Owned by the caller. */
json_t *finding_data_to_json(const struct finding_data *, const struct lanes *);
/* The finding of an explanation, which may be NULL or malformed. The strings are borrowed from it. With a trace,
 * unknown nodes and events are left out. Without one, no claim is read. */
struct finding_data finding_data_of(const json_t *explanation, const struct trace *);

#endif
