/* lab_folder.h - a lab without C: a folder with lab.txt, a lesson and perhaps a grader program
 * (stages/manual/own-lab.md).
 *
 * Loading reads lab.txt and runs nothing. The grader program starts with the first run that needs it. If it crashes,
 * hangs or breaks its protocol, run_test returns -1 with VERDICT_WORLD, and the error begins with GRADER_ERROR. */
#ifndef DLAB_LAB_FOLDER_H
#define DLAB_LAB_FOLDER_H

#include "judge/lab/lab.h"

#define LAB_FILE "lab.txt"
#define LAB_SOLUTION "solution" /* has a folder for each language */
#define LAB_WRONG "wrong"
#define GRADER_ERROR "the grader of the lab "

/* True if the folder has a LAB_FILE. */
bool lab_folder_exists(const char *folder);
/* Reads the lab and adds it to the registry. Loading a folder again returns the same lab, which lives as long as the
 * process. NULL: the error names the file and the line. */
const struct lab *lab_folder_load(const char *folder, struct err *);

/* The same without the registry. The caller owns the lab (lab_folder_free). */
struct lab *lab_folder_read(const char *folder, struct err *);
/* Only the text of a LAB_FILE, so the lab cannot run its grader. `path` is for errors. */
struct lab *lab_file_parse(const char *path, struct slice text, struct err *);
void lab_folder_free(struct lab *);
/* For the name of a lab, part or test. */
bool lab_id_is_valid(const char *);

/* Stops the grader that this process keeps between runs. Call it before the guard of those runs stops. */
void lab_folder_stop_grader(void);

/* Calls `visit` for each file of a loaded lab that students get, with its path relative to the lab's folder: lab.txt,
 * the lesson with its figures, hints and starters, the files in the grader's command, and what `include:` names.
 * These are regular files, and no part of their path is a link. Stops at the first call that does not return 0, and
 * returns that value. */
[[nodiscard]]
int lab_folder_student_files(const struct lab *, int (*visit)(void *ctx, const char *path, struct err *), void *ctx,
	struct err *);

#endif
