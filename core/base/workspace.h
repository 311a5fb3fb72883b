/* workspace.h - where things are: the learner's folder with its dlab.json, and dlab's own files.
 *
 * dlab.json: {"language": "python",
 *             "labs": {"echo": {"run": ["python3", "echo/echo.py"], "build": ["make", "-C", "echo"]}}}
 * The paths are relative to the folder of dlab.json; `build` is optional and is run before the tests.
 *
 * A checkout of MIT 6.824 or 6.5840 is a workspace without that file. core/sdk/mit/build.sh builds its one lab. */
#ifndef DLAB_WORKSPACE_H
#define DLAB_WORKSPACE_H

#include "base.h"
#include "json.h"

enum { WORKSPACE_FORMAT = 1, WORKSPACE_FILE_MAX = 1 << 20, WORKSPACE_NOWHERE = -2 };

struct workspace {
	char *root;   /* owned; absolute; the folder with dlab.json, or the current one */
	json_t *doc;  /* owned; NULL when there is no dlab.json */
	char *state;  /* owned; root/.dlab */
};

/* Looks for dlab.json here and in the folders above. -1 when one is there and is wrong;
 * WORKSPACE_NOWHERE when the current folder cannot be found (it was deleted, say). */
int workspace_open(struct workspace *, struct err *);
void workspace_close(struct workspace *);
/* Checks a document as dlab.json is read: an error says what is wrong and where. */
int workspace_check(const json_t *, struct err *);
/* Whether dlab.json, which may be NULL, asks for challenge mode: lessons and starters without the steps. */
bool workspace_is_challenge(const json_t *);
/* Whether the document, which may be NULL, is that of an MIT checkout. */
bool workspace_is_mit(const json_t *);
/* Reads and checks a dlab.json. The caller owns the result; NULL and an error if it is invalid or too new. */
json_t *workspace_read(const char *path, struct err *);

/* How a lab's node is started: an argv, ended by NULL, owned (command_free).
 * NULL and an error when dlab.json has none. */
char **workspace_command(const struct workspace *, const char *lab, struct err *);
/* Runs a command in that folder to its end; its output goes to ours. Its status, as waitpid gives it; or -1 and an
 * error. */
typedef int run_command(const void *ctx, const char *folder, char *const *argv, struct err *);
/* As it is; ctx: NULL. */
run_command command_run;
/* Runs the lab's build command, if it has one. */
int workspace_build(const struct workspace *, const char *lab, run_command *, const void *ctx, struct err *);
/* A copy of a command whose program is an absolute path, looked up in PATH or from `root`. NULL and an error. */
char **command_resolve(char *const *argv, const char *root, struct err *);
/* Whether this resolved command starts the workspace's node for the lab. */
bool workspace_has_command(const struct workspace *, const char *lab, char *const *argv);
void command_free(char **argv);
/* Removes -buildvcs=false from a `go` command if the installed Go predates that flag (1.18). The words are owned. */
void command_adapt_to_go(char **argv);
/* Runs one that builds something, in a folder; its output goes to ours. 0; 1 when it failed, which it has told; -1 when
 * it could not be started. Both with an error. */
int command_do(char *const *argv, const char *folder, struct err *);
/* As a person would type it, behind " --": " -- python3 'my node.py'". */
void command_print(struct buf *, char *const *argv);
/* One word, quoted for a shell where that is needed. */
void command_print_word(struct buf *, const char *word);
/* The same as a string, which the caller frees. */
char *command_quote(const char *word);

/* dlab's own files (stages/, core/sdk/): beside the program, or where it was installed. Owned by the caller. */
char *dlab_home(struct err *);
/* The path as it is written from the current folder, when it lies in it; else as it is. A part of `path`. */
const char *path_from_here(const char *path);
/* root/.dlab/runs, made when it is not there. Owned by the caller. */
char *workspace_runs(const struct workspace *, struct err *);

#endif
