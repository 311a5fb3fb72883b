/* export_check.h - the one check before scores are exported or pushed.
 *
 * It finds the scores that may be wrong, and holds them back from the platform (student_recipient). It also finds the
 * students whom the export leaves out. It looks at the ledger and not at the current run, so a finding comes back in
 * every run until the instructor repairs or confirms it (confirmations.c).
 * Most reasons are rows of student_doubts.c and score_doubts.c. A run that reads Canvas also compares the scores with
 * what Canvas knows (push_doubts.c), and stores those doubts for the runs that do not. */
#ifndef DLAB_EXPORT_CHECK_H
#define DLAB_EXPORT_CHECK_H

#include "grade/publish/class_results.h"
#include "doubt.h"

/* --- confirmations.c: the instructor's decisions to export scores that were held back, given with --confirm or --yes.
 * A confirmation is a fact of its run, and can be undone --- */

/* --- confirmation_key.c: the key under which the gradebook stores the confirmation of a doubt.
 *
 * A key is the rule's code and a hash of the doubt's facts, so rewording a message keeps all confirmations. Releases up
 * to 0.8.0 stored a hash of the message instead. A hash cannot be converted, so their keys are computed as well. */

/* `kind` is "score" or "push". `subject` names the lab and attempt, or the labs and the address in Canvas. */
struct doubt_subject {
	const char *kind, *subject;
};

const char *confirmation_key(struct arena *, struct doubt_subject, const char *code, const struct doubt *);
/* Whether `confirmed`, which has the stored keys, has an earlier release's key for this doubt. */
bool confirmation_has_former_key(struct arena *, const json_t *confirmed, struct doubt_subject, const char *code,
	const struct doubt *);

/* --- confirmations.c --- */
/* What --yes confirms. */
enum export_confirmation { CONFIRM_NOTHING, CONFIRM_DOWNLOAD, CONFIRM_ALL };

struct hold {
	const char *code, *key;           /* the key has only ids, which say nothing about the student */
	const struct student_result *row; /* or NULL */
	enum export_confirmation needed;
	const json_t *person;             /* the member of the row that it is about; or NULL */
};

struct confirmations {
	/* Set by the caller. */
	struct semester *term;
	enum export_confirmation yes;
	const char *const *codes; /* the values of --confirm: CODE or CODE:STUDENT. Ends with NULL */

	/* Sets, which the term owns. */
	json_t *stored, *added; /* of keys; `stored` includes those that this run has added */
	json_t *used;           /* of the codes that apply to something */
};

[[nodiscard]] int confirmations_load(struct confirmations *, struct err *);
/* Whether an earlier run or this one confirms the hold. */
bool confirmations_cover(struct confirmations *, struct hold);
bool confirmations_cover_doubt(struct confirmations *, struct doubt_subject, const char *code, const struct doubt *,
	const struct student_result *, const json_t *person);
/* Stores what this run has confirmed, and warns of codes that matched nothing. */
[[nodiscard]] int confirmations_store(struct confirmations *, struct err *);

/* --- export_check.c --- */
struct push_plan;

/* Its strings are in the arena of the results. */
struct export_finding {
	const char *problem;       /* "raft: run 3 did not finish, so it does not count" */
	const char *effect;        /* introduces the students: "Held back" */
	struct file_list students;
	struct file_list repairs;  /* each ends with a command, if there is one */
	bool fails;                /* the run must not end with status 0 */
};

#define MERGE_CONFLICT "merge-conflict"

/* One student's score in one lab is held back. */
struct score_hold {
	size_t student, lab;
	const char *code, *reason;
};

struct export_check {
	/* Set by the caller. */
	const char *out; /* the output folder, quoted for a shell */
	enum export_confirmation confirm; /* by --yes */
	const char *const *codes;         /* the values of --confirm: CODE or CODE:STUDENT. Ends with NULL */
	bool is_shard;   /* the folder is meant to have only a part of the class */
	struct push_plan *push;  /* NULL unless Canvas was read */
	const char *push_url;    /* quoted for a shell; NULL unless the scores are pushed */
	const char *title;       /* of the total's column; or NULL */
	bool is_merge;           /* a conflict fails the run, whichever lab it is in */

	struct export_finding *finding;
	size_t n, cap;
	struct score_hold *hold;
	size_t holds_n, holds_cap;
	bool has_pending_work; /* an exported lab waits for a shard or an unfinished run */
	size_t confirmed; /* decisions that this run has added */
};

/* Sets `held` in the rows, and in the targets of the push and their people. Commands call it through open_holds.c. */
[[nodiscard]] int export_check_run(struct export_check *, struct class_results *, struct err *);
void export_check_add_finding(struct export_check *, struct arena *, struct export_finding);
/* Appends a finding as lines that name at most `names_max` students. */
void export_finding_print(struct buf *, const struct export_finding *, size_t names_max, const char *line_break);
/* 1 if the check would hold back scores of this lab because of their build, otherwise 0; -1 and an error. */
[[nodiscard]] int export_check_mixes_builds(struct semester *, size_t lab, struct err *);

/* --- open_holds.c: a score that is held back never looks final, whichever labs a run is about.
 *
 * The check before an export (export_check.h) sees only the run's own labs. It is repeated here for each other export
 * of the term, and every hold is noted in its student's `hold_codes`. All tables and pages read it from there. */

/* Runs the check, and adds a finding for the holds of each other export. */
[[nodiscard]] int open_holds_find(struct export_check *, struct class_results *, struct err *);

#endif
