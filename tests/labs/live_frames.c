/* live_frames.c - prints each picture of the Cluster view, as the dashboard of a live run showed it at the given times.
 *
 * usage: live_frames RUN text|svg MS...
 * A frame is a line of JSON, with `ms`, `picture`, and `screen`: an image, or grid_print's text and looks. */
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>

#include "model/cluster_pictures.h"
#include "screen/picture.h"

enum { COLUMNS = 100, LINES = 30 };

static void print_frame(struct dash *d, int number, bool as_svg)
{
	struct grid g;
	struct buf screen = BUF_EMPTY;
	grid_init(&g, COLUMNS, LINES, false);
	dash_draw(d, &g);
	if (as_svg)
		picture_print(&screen, &g, "Cluster");
	else
		grid_print(&screen, &g, true);
	json_t *frame = json_pack("{sIsiss}", "ms", (json_int_t)(d->t_ns / NS_PER_MS), "picture", number, "screen",
		buf_cstr(&screen));
	json_dumpf(frame, stdout, JSON_COMPACT);
	putchar('\n');
	json_decref(frame);
	buf_done(&screen);
	grid_done(&g);
}

int main(int argc, char **argv)
{
	static struct dash d;
	struct err e = { "usage: live_frames RUN text|svg MS..." };
	setlocale(LC_CTYPE, "C.UTF-8");
	dash_init(&d, false);
	if (argc < 4 || dash_open(&d, argv[1], &e) != 0) {
		fprintf(stderr, "%s\n", e.text);
		return 2;
	}
	while (dash_tick(&d, 0))
		;
	d.live = d.live_sim = d.playing = true;
	d.view = VIEW_CLUSTER;
	struct cluster_pictures list = cluster_pictures(&d);
	for (int i = 3; i < argc; i++) {
		int64_t t_ns = strtoll(argv[i], NULL, 10) * NS_PER_MS;
		dash_goto(&d, source_seek(d.source, t_ns));
		d.t_ns = t_ns;
		for (int k = 0; k < list.n; k++) {
			d.picture = (int)list.picture[k];
			print_frame(&d, k + 1, strcmp(argv[2], "svg") == 0);
		}
	}
	dash_done(&d);
	return 0;
}
