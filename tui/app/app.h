/* app.h - the dashboard on a terminal: keys in, frames out, until the person leaves. */
#ifndef DLAB_APP_H
#define DLAB_APP_H

#include "dash.h"
#include "demo.h"

/* True when stdin and stdout are a terminal that more than lines can be drawn on. */
bool app_can_draw(void);

struct app_spec {
	const char *run;       /* a run file to open; NULL: home */
	int view;              /* enum view to begin with; -1: its own choice */
	char *const *live;     /* borrowed; arguments of `dlab run` for a live run; NULL: none */
	const char *cwd;       /* borrowed; where the live run starts; NULL: here */
	const struct scenario *demo; /* borrowed; what is shown with the live run; NULL: nothing */
	const char *recording; /* borrowed; the run file of a demo to play; NULL: none */
	bool lesson;           /* begin at the current lesson, if this is a workspace */
	const struct lab *lab; /* of that lesson; NULL: the current one */
	bool automatic;        /* the demo continues without keys */
	char *const *test;     /* borrowed; arguments of `dlab test`, whose runs are followed; NULL: none */
};

/* An exit status as commands give it. A terminal that cannot be drawn on is an error. */
int app_run(const struct app_spec *, struct err *);
/* One screen of a stored run, as SVG (the file's name ends in .svg) or text, without a terminal.
 * `keys` are pressed first. */
struct still {
	const char *run, *file; /* run NULL: the roadmap */
	int view, w, h;
	const char *keys; /* or NULL */
	bool lesson;      /* as in app_spec */
	const struct lab *lab; /* of that lesson; NULL: the current one */
};
int still_write(const struct still *, struct err *);
bool still_is_picture(const char *path);
/* Writes a file, or stdout for "-". 0, or -1 and an error. */
int still_save(const char *path, const struct buf *, struct err *);
struct command;
/* Reads the value of --size. 0, or the command's usage error. */
int still_parse_size(const struct command *, const char *value, int *w, int *h);
/* The same events as lines, one each, for pipes and screen readers;
 * a run that is being written is followed to its end. */
int plain_run(const char *path, struct err *);

#endif
