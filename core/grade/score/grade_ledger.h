/* grade_ledger.h - the permanent part of grades.db: an entry for each grading, and the instructor's facts.
 *
 * An entry is opened before its tests run, with the problem GRADING_UNFINISHED. ledger_settle then copies the results
 * into it, and they never change again. So neither a regrade nor an interruption can lose an earlier result.
 *
 * An entry belongs to a run (grade_runs.h), and counts while it has a position. Its "facts" start as the "original"
 * ones, which later runs complete. They are a JSON object:
 *
 *     identity      as the download gives it (identity.h)
 *     people        the submitters, as a roster completed them
 *     duplicate     one of them has another submission in the same download
 *     time          the platform's: {"source": TEXT, "submitted": TEXT} or {"canvas_late": BOOL}
 *     given         the instructor's: {"source": TEXT} with "submitted": TEXT or "days": N; {} if withdrawn.
 *                   Canvas's days come with the exact "seconds", unless a release up to 0.7.0 stored them
 *     due           Canvas's extension, as a time; "" if it was withdrawn. Each attempt of the student has it
 *     checked       dlab asks about a missing time. Up to 0.12.0, a lab's first download of folders was on time
 *     remembered    the roster came from an earlier run, so it may not describe these files */
#ifndef DLAB_GRADE_LEDGER_H
#define DLAB_GRADE_LEDGER_H

#include "gradebook.h"

/* The kind of fact that a merge leaves behind, such as a path on this machine. */
#define FACT_LOCAL "local"
/* The key of a local fact that a merge does copy, followed by a URL: the labs that were pushed there. */
#define FACT_PUSHED "pushed "
/* The same, followed by labs and an attempt: why Canvas's facts hold back its score (export_check.h). */
#define FACT_HELD "held "
/* The same, followed by a lab: Canvas has group members whom its download does not name. */
#define FACT_UNNAMED_MEMBERS FACT_HELD "for groups in "
#define LEDGER_REPLAYS "attempts"
/* The states of a run that has not finished its tests (grade_runs.h). Any other run has none. */
#define RUN_TESTING "testing"
#define RUN_INTERRUPTED "interrupted"
#define LAST_POSITION "(SELECT coalesce(max(position), 0) FROM ledger)"

struct ledger {
	struct gradebook *book; /* borrowed */
	const char *folder;     /* borrowed */
	char run[32];           /* the id of the run that is writing; or "" */
};

/* `source` names the download. */
[[nodiscard]]
int ledger_open_entry(const struct ledger *, const char *who, const char *lab, const char *source, const json_t *facts,
	struct err *);
/* Copies the results into each open entry. */
[[nodiscard]] int ledger_settle(const struct ledger *, struct err *);
/* The entries that count, in order: {id, run, who, lab, graded, source, seed, setup, build, facts, digest, problem,
 * replays, notes}. Owned; NULL and an error. */
json_t *ledger_entries(const struct ledger *, struct err *);
/* Stores the facts of such an entry. */
[[nodiscard]] int ledger_revise(const struct ledger *, const json_t *entry, struct err *);
/* Notes that another shard grades the submission. ledger_withdraw_other_shards then takes its entries out. */
[[nodiscard]] int ledger_leave_to_shard(const struct ledger *, const char *who, int shard, struct err *);
[[nodiscard]] int ledger_withdraw_other_shards(const struct ledger *, struct err *);
/* An entry's results, with the points of the lab's own tests. Returns their number; -1 and an error. */
[[nodiscard]]
int ledger_results(const struct ledger *, const json_t *entry, struct arena *, struct grade **, struct err *);
/* Puts the replay of a failed test, if there is one, next to the page `name`. */
[[nodiscard]]
int ledger_show_replay(const struct ledger *, const json_t *entry, const char *test, const char *name, struct err *);
/* For gradebook_import: adds the runs that are new here, with their entries and changes. They count after a replay
 * (ledger_replay.h). First copy the replays. */
extern const char LEDGER_IMPORT[];
[[nodiscard]] int ledger_import_replays(const struct ledger *, const char *from, struct err *);

/* Maps the keys of one kind of fact to their values, oldest first; owned. NULL and an error. */
json_t *ledger_facts(const struct ledger *, const char *kind, struct err *);
/* Takes ownership of the value. NULL removes the fact. */
[[nodiscard]]
int ledger_put_fact(const struct ledger *, const char *kind, const char *key, json_t *value, struct err *);
/* The document as a string in the arena. */
const char *ledger_json_text(struct arena *, const json_t *);
/* 16 hexadecimal digits, for a stored key that must not reveal a student's name. */
const char *ledger_hash(struct arena *, const char *text);
/* Replaces a string member by the document in it. False if it is not JSON. */
bool ledger_parse_member(json_t *row, const char *key);
/* The same for each row. Takes ownership of the rows, and returns them; NULL and an error. */
json_t *ledger_parse_column(const struct ledger *, json_t *rows, const char *column, struct err *);

#endif
