/* gradebook.h - what was graded so far: grades.db, a row for each submission, lab and test. A row is written when its
 * test has ended, so a grading that was stopped at any moment goes on behind the last one.
 * These rows hold only what was tested last under each name. Scores come from the ledger (grade_ledger.h). */
#ifndef DLAB_GRADEBOOK_H
#define DLAB_GRADEBOOK_H

#include "base/arena.h"
#include "base/base.h"
#include "base/json.h"
#include "likeness.h"

struct gradebook;
struct lab;

#define GRADING_UNFINISHED "grading did not finish; run the same command again to continue"

/* SQL: what a lab's grading was begun with, and a description of its tests that is equal for equal tests. */
#define BEGUN(key, lab) "(SELECT value FROM begun WHERE key IN ('" key "', '" key " ' || " lab ") ORDER BY key DESC)"
#define TEST_SETUP(seed, lab) \
	"'--seed ' || " seed " || ' --seeds ' || " BEGUN("seeds", lab) " || " \
	"coalesce(' --storms ' || nullif(max(0, 0 + " BEGUN("storms", lab) "), 0), '') || " \
	"coalesce(' and the scenarios \"' || nullif(" BEGUN("scenarios", lab) ", 'lab 0') || '\"', '')"
#define OPEN_ENTRY_COLUMNS "id, who, lab, recorded, revised, source, facts, digest, problem, replays, notes, results"

/* Texts of a list are in the arena of the call. */
struct grade {
	const char *who, *lab, *test;
	double points, of;
	const char *verdict;           /* "passed", "failed", "unknown", "no build", "no submission" */
	const char *rule, *seen, *next; /* of the first seed that did not pass, or "" */
	int64_t seeds, passed;
	double seconds;
	const char *details; /* a JSON object with the rest of the verdict, or "" */
	double earned;       /* in a list: the points before any cap or late deduction */
	double capped;       /* in a list: how many of them the rubric's safety cap took away */
	bool manual;         /* not a test, but points from the instructor; `seen` has the reason */
	const json_t *regrade; /* in a list: the instructor's decision about this test (rubric.h); borrowed, or NULL */
};

/* Makes the file where it is missing, and migrates an older one. NULL and an error. */
struct gradebook *gradebook_open(const char *folder, struct err *);
/* Call it before gradebook_open. If that would migrate the file, copies it to GRADEBOOK_BACKUP + "N.db" in the same
 * folder, and returns its format N. Otherwise 0; -1 and an error. */
#define GRADEBOOK_BACKUP "grades-format-"
int gradebook_back_up(const char *folder, struct err *);
/* How results record this program: "dlab 0.5.0 (build 0123456789ab)". Static. */
const char *gradebook_build(void);
/* Neither creates nor migrates the file. */
struct gradebook *gradebook_open_unchanged(const char *folder, struct err *);
void gradebook_close(struct gradebook *);
/* What the grading was begun with: kept at the first call, and given back by the later ones. */
int gradebook_keep(struct gradebook *, const char *key, struct buf *value, struct err *);
/* Other facts about the grading, which a later call replaces. gradebook_get returns "" if the key is not set;
 * NULL and an error. */
int gradebook_set(struct gradebook *, const char *key, const char *value, struct err *);
const char *gradebook_get(struct gradebook *, const char *key, struct arena *, struct err *);
/* SQL with strings as its parameters. gradebook_run takes several statements, which share them. gradebook_select
 * returns an owned array with an object for each row, without its NULL columns; NULL and an error. */
#define SQL_TEXTS(...) (const char *[]){ __VA_ARGS__ }, (int)ARRAY_LEN(((const char *[]){ __VA_ARGS__ }))
int gradebook_run(struct gradebook *, const char *sql, const char *const *texts, int n, struct err *);
json_t *gradebook_select(struct gradebook *, const char *sql, const char *const *texts, int n, struct err *);
/* Whether a query has a row. False after an error, which the next use of the gradebook reports. */
bool gradebook_finds(struct gradebook *, const char *sql, const char *const *texts, int n);
/* From now on the list below counts as this rubric says (rubric.h; borrowed; NULL: as the labs do).
 * Lists, problems and notes are those of these labs (ended by NULL). */
void gradebook_count_by(struct gradebook *, const json_t *rubric, const struct lab *const *labs);
const json_t *gradebook_rubric(const struct gradebook *);
/* A transaction. gradebook_end commits it if `rc` is 0, and otherwise rolls it back and returns -1.
 * A nested transaction is part of the outer one. */
int gradebook_begin(struct gradebook *, struct err *);
int gradebook_end(struct gradebook *, int rc, struct err *);
/* In the place of what is there for the same test. */
int gradebook_put(struct gradebook *, const struct grade *, struct err *);
bool gradebook_has(struct gradebook *, const char *who, const char *lab, const char *test);
/* The gradebook has a seed, and results for this lab. */
bool gradebook_has_graded(struct gradebook *, const char *lab);
/* Of one submission, by lab and the order in which they were put. How many; -1 and an error. */
int gradebook_list(struct gradebook *, const char *who, struct arena *, struct grade **, struct err *);
/* From rows with the columns of the table `grades`, before any rubric. `who` and `lab` are borrowed. Without a lab,
 * each row has its own. */
struct grade *grades_from_rows(const json_t *rows, const char *who, const char *lab, struct arena *);

/* See identity.h. The result of gradebook_identities is owned and sorted by name; NULL and an error. */
int gradebook_put_identity(struct gradebook *, const char *who, const json_t *identity, struct err *);
json_t *gradebook_identities(struct gradebook *, struct err *);
/* Why a lab of a submission has no grade; "" if it has one. */
int gradebook_put_problem(struct gradebook *, const char *who, const char *lab, const char *problem, struct err *);
/* The first problem in any lab, or "". NULL and an error. */
const char *gradebook_problem(struct gradebook *, const char *who, struct arena *, struct err *);
/* The digest of the files that the lab's results belong to: "" if none, DIGEST_UNKNOWN after a migration.
 * NULL and an error. */
#define DIGEST_UNKNOWN "unknown"
const char *gradebook_digest(struct gradebook *, const char *who, const char *lab, struct arena *, struct err *);
/* Deletes the lab's results and notes, and stores the digest of the files that this build grades next. */
int gradebook_restart(struct gradebook *, const char *who, const char *lab, const char *digest, struct err *);
/* Another build of dlab began the lab's results. */
bool gradebook_has_other_build(struct gradebook *, const char *who, const char *lab);
/* Deletes the lab's results if they came from a migration. */
int gradebook_drop_migrated(struct gradebook *, const char *who, const char *lab, struct err *);

/* The values are stored, and can be combined to select notes. */
enum note_kind {
	NOTE_REPAIR = 1,
	NOTE_ATTENTION = 2,
	NOTE_COPY = 4,  /* never shown to the student */
	NOTE_STATUS = 8, /* for the terminal; deleted when the next grading starts */
	NOTE_STARTER = 16, /* with NOTE_ATTENTION: the code is an unchanged starter */
	NOTE_FILE = 32 /* never shown: the hash and the name of a source file (identical_files.c) */
};
int gradebook_put_note(struct gradebook *, const char *who, const char *lab, enum note_kind, const char *text,
	struct err *);
/* Ended by NULL. */
const char *const *gradebook_notes(struct gradebook *, const char *who, int kinds, struct arena *);

/* Imports each lab of a submission from another gradebook, unless ours is newer. Calls `imported` for each.
 * `more_sql` runs in the same transaction, with the other gradebook attached as `part`, and its folder as ?1. */
int gradebook_import(struct gradebook *, const char *folder, const char *more_sql,
	int (*imported)(void *ctx, const char *who, const char *lab, struct err *), void *ctx, struct err *);

/* What a submission's code is like (likeness.h), in the place of what is there; and those of the starters
 * and of a lab's ledger entries, by id. */
int gradebook_put_marks(struct gradebook *, const char *who, struct slice marks, struct err *);
int gradebook_list_marks(struct gradebook *, const char *lab, struct arena *, struct marks **, struct err *);

/* The points of a list, and how many there could be: of one submission and one lab, or of all (NULL). */
double grades_sum(const struct grade *, int n, const char *who, const char *lab, double *of);
bool grade_passed(const struct grade *);
/* A run of the test violated a safety property. False after a regrade, and for results from dlab 0.2.0, which did not
 * record this. */
bool grade_is_unsafe(const struct grade *);
/* Adds "raft/storm, swim/storm": all such tests in a list. False if there is none. */
bool grades_print_unsafe(struct buf *, const struct grade *, int n);
/* As it is shown: at most two digits behind the point. */
double grade_round(double points);
void grade_print(struct buf *, double points);

#endif
