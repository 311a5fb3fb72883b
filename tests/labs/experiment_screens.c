/* experiment_screens.c - plays an experiment with the lesson screen's keys, without a terminal or its slow pace.
 *
 * usage, in a workspace: experiment_screens LAB PART_INDEX [-- COMMAND...]
 * If the variable TYPED is set, it is first typed at the prompt, as a learner's own command.
 * It prints the screens before and after the answer, at two sizes, each followed by a form feed. */
#include <locale.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "app/live_control.h"
#include "input/action.h"
#include "model/lesson.h"

enum { WORDS_MAX = 64, POLL_US = 5000 };

static struct dash dash;
static struct presenter presenter = { .dash = &dash };
static struct live_control control = { .dash = &dash, .presenter = &presenter };

/* The dashboard gives up waiting after a few seconds, which is too soon on a busy machine. */
static void await_run(void)
{
	dash.playing = false;
	while (control.live &&
		(control.starting_since_ns || source_reached_ns(dash.source) < live_granted_ns(control.live))) {
		usleep(POLL_US);
		control_tick(&control, 0);
	}
}

static int start(void *command, char *const *words, struct err *e)
{
	char *all[WORDS_MAX] = { NULL };
	size_t n = 0;
	while (*words)
		all[n++] = *words++;
	for (words = command; *words && n < WORDS_MAX - 1;)
		all[n++] = *words++;
	return control_start(&control, all, NULL, e);
}

static int send_line(void *, const char *line, struct err *e)
{
	int rc = control_send(&control, line, e);
	await_run();
	return rc;
}

static int advance(void *, int64_t ns, struct err *e)
{
	(void)control_advance(&control, ns, e);
	await_run();
	return control_advance(&control, 0, e);
}

static void print_screen(int w, int h)
{
	struct grid g;
	struct buf screen = BUF_EMPTY;
	control_tick(&control, 0);
	grid_init(&g, w, h, false);
	dash_draw(&dash, &g);
	grid_print(&screen, &g, false);
	printf("%s\f", buf_cstr(&screen));
	buf_done(&screen);
	grid_done(&g);
}

static void type_command(const char *command)
{
	action_key(&dash, ':');
	while (*command)
		action_key(&dash, (unsigned char)*command++);
	action_key(&dash, '\r');
}

static void play(void)
{
	const char *typed = getenv("TYPED");
	if (typed)
		type_command(typed);
	while (own_cluster_is_shown(&dash) && own_cluster_next_action(&dash)) {
		action_key(&dash, 'x');
		if (dash.message_bad)
			fprintf(stderr, "%s\n", dash.message);
		advance(NULL, dash.lesson->cluster.pause_ns - dash_present_ns(&dash), &(struct err){ "" });
	}
	for (int is_answered = 0; is_answered <= 1; is_answered++) {
		print_screen(80, 24);
		print_screen(120, 36);
		action_key(&dash, 'x');
	}
}

int main(int argc, char **argv)
{
	struct err e = { "usage: experiment_screens LAB PART_INDEX [-- COMMAND...]" };
	const char *dlab = getenv("DLAB");
	if (dlab && argc > 1 && !registry_find(argv[1])) /* the dashboard starts its own program for a live run */
		return execv(dlab, argv);
	setlocale(LC_CTYPE, "C.UTF-8");
	signal(SIGPIPE, SIG_IGN);
	dash_init(&dash, false);
	if (argc < 3 || lesson_open(&dash, registry_find(argv[1]), &e) != 0) {
		fprintf(stderr, "%s\n", e.text);
		return 2;
	}
	dash.verbs = (struct verbs){ .ctx = argv + 3, .start = start, .send = send_line, .advance = advance };
	for (long moves = strtol(argv[2], NULL, 10) - dash.lesson->part, i = 0; i < labs(moves); i++)
		action_key(&dash, moves > 0 ? ']' : '[');
	lesson_tick(&dash);
	action_key(&dash, 'c');
	await_run();
	own_cluster_set_up(&dash);
	if (dash.message_bad)
		fprintf(stderr, "%s\n", dash.message);
	play();
	control_stop(&control);
	dash_done(&dash);
	control_done(&control);
	return 0;
}
