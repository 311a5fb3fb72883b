/* cmd_grade_session.h - one run of `dlab grade`: reads the inputs, updates the gradebook and publishes the results. */
#ifndef DLAB_CMD_GRADE_SESSION_H
#define DLAB_CMD_GRADE_SESSION_H

#include "class.h"
#include "cmd_grade_options.h"
#include "semester_update.h"

struct grade_session {
	struct grade_options o;
	struct cmd_words words;
	struct class class;
	struct grading grading;
	struct gradebook *book;               /* owned */
	struct ledger ledger;
	struct semester_inputs in;            /* its documents are owned */
	json_t *rubric;                       /* owned; of the course, or of a package */
	json_t *interim_rubric, *identities;  /* owned; for what is shown while the tests run */
	json_t *labs;                         /* owned; the names of o.labs, as keys */
	json_t *kept;                         /* owned; cmd_grade_ledger.h */
	const char *desk;                     /* scratch files */
	json_t *folders;                      /* owned; of a merge (ledger_merge.h) */
	json_t *amended;                      /* owned; the report of grade_amend */
	json_t *unused_zeros;                 /* owned; rows of missing.csv for other labs (missing_work.h) */
	const char *former_course;            /* the folder that --course replaces, if it still exists; or NULL */
	bool course_changed;                  /* since the last run */
	bool read_files;                      /* the run has inputs that an undo would take back */
	size_t hidden_repairs;                /* that the progress lines did not show */
	json_t *canvas_facts;                 /* owned; cmd_grade_canvas.h */
};

/* Sets `rubric`, from --rubric, the course or ./grade.json. */
int grade_read_rubric(struct grade_session *, struct err *);
/* Returns the exit status. `continues`: the output folder has earlier runs with the same course. */
int grade_session_run(struct grade_session *, bool continues);

#endif
