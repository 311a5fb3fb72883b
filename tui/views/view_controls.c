#include "view_controls.h"

#include <stdio.h>

#include "base/compare.h"
#include "base/text.h"
#include "input/action.h"
#include "model/cluster_pictures.h"
#include "model/event_stacks.h"
#include "model/failure_screen.h"
#include "model/injection.h"
#include "model/lesson.h"
#include "model/list.h"
#include "model/own_cluster.h"
#include "model/performance.h"
#include "model/sharing.h"
#include "scenario/scenario.h"
#include "screen/overflow.h"

enum { MENU_W = 60, LABEL_W = 25, MESSAGE_LINES = 4 };

/* --- the menu --- */

static void draw_item(const struct menu *m, int index, struct grid *g, struct rect r)
{
	const struct menu_item *item = &m->item[index];
	if (item->key)
		grid_put(g, r.x + 2, r.y, LOOK_BOLD, item->key);
	overflow_text(g, r.x + 5, r.y, m->of_messages ? r.w - 5 : LABEL_W - 1, LOOK_PLAIN, item->label);
	if (!m->of_messages)
		grid_printf(g, r.x + 5 + LABEL_W, r.y, r.w - 5 - LABEL_W, LOOK_DIM, ":%s", item->command);
	if (index == m->at) {
		grid_put(g, r.x, r.y, LOOK_BOLD, grid_glyph(g, GLYPH_CURSOR));
		grid_look(g, r, LOOK_BOLD | LOOK_REVERSE);
		g->cursor_x = r.x;
		g->cursor_y = r.y;
	}
	grid_spot(g, (struct spot){ .r = r, .kind = SPOT_ITEM, .value = index });
}

/* At the bottom right, where it hides the least of the nodes. */
void view_menu(const struct dash *d, struct grid *g, struct rect room)
{
	const struct menu *m = &d->menu;
	int most = m->of_messages ? room.h / 3 : room.h - 2; /* the effect of each message must be seen */
	int shown = int_min(m->items, most), first = m->at < shown ? 0 : m->at - shown + 1;
	int w = m->of_messages ? room.w : MENU_W;
	struct rect r = { room.x + room.w - w, room.y + room.h - shown - 2, w, shown + 2 };
	overflow_cover(g, r);
	grid_frame(g, r, LOOK_BOLD, m->title);
	grid_spot(g, (struct spot){ .r = r, .kind = SPOT_ITEM, .value = m->items });
	overflow_scroll(g, (struct rect){ r.x, r.y + 1, r.w, shown }, first > 0, first + shown < m->items);
	for (int i = 0; i < shown; i++)
		draw_item(m, first + i, g, (struct rect){ r.x + 1, r.y + 1 + i, r.w - 2, 1 });
	if (m->item[m->at].about) {
		grid_fill(g, (struct rect){ 0, r.y + r.h, g->w, 1 }, LOOK_PLAIN, ' ');
		grid_str(g, 1, r.y + r.h, g->w - 2, LOOK_PLAIN, m->item[m->at].about);
	}
}

/* --- the prompt --- */

static void draw_message(const struct dash *d, struct grid *g, int y)
{
	int x = d->message_bad ? 3 : 1, lines = grid_count_lines(slice_of(d->message), g->w - 1 - x);
	lines = int_min(lines, MESSAGE_LINES);
	struct rect r = { x, y - lines + 1, g->w - 1 - x, lines };
	grid_fill(g, (struct rect){ 0, r.y, g->w, r.h }, LOOK_PLAIN, ' ');
	if (d->message_bad)
		grid_put(g, 1, r.y, LOOK_RED | LOOK_STRONG, grid_glyph(g, GLYPH_GONE));
	grid_wrapped(g, r, d->message_bad ? LOOK_RED : LOOK_PLAIN, slice_of(d->message));
}

static void draw_typed(const struct dash *d, struct grid *g, int y)
{
	static const char *const ask[] = { [PROMPT_COMMAND] = ":", [PROMPT_FIND] = "/", [PROMPT_FILTER] = "filter: " };
	bool wrong = d->prompt == PROMPT_FILTER && *d->filter.wrong;
	int x = grid_str(g, 1, y, -1, LOOK_BOLD, ask[d->prompt]), look = wrong ? LOOK_RED | LOOK_REVERSE : LOOK_PLAIN;
	struct slice head = { d->typed, d->typed_n - d->editor.tail };
	while ((int)text_columns(head) > g->w - x - 6)
		text_next(&head);
	if (head.s != d->typed)
		grid_put(g, x++, y, LOOK_DIM, grid_glyph(g, GLYPH_ELLIPSIS));
	g->cursor_x = grid_text(g, x, y, -1, look, head);
	g->cursor_y = y;
	x = grid_str(g, g->cursor_x, y, -1, look, head.s + head.n);
	if (wrong)
		grid_str(g, x + 2, y, -1, LOOK_RED, d->filter.wrong);
}

void view_prompt(const struct dash *d, struct grid *g, int y)
{
	if (d->prompt != PROMPT_NONE && d->prompt != PROMPT_SURE)
		draw_typed(d, g, y);
	else if (*d->message)
		draw_message(d, g, y);
}

/* --- the footer --- */

struct footer {
	struct grid *g;
	int x, y, end;
	bool omitted;
};

static void add_key(struct footer *f, int key, const char *keys, const char *label)
{
	struct slice first = { keys, strcspn(keys, " ") };
	f->omitted |= f->x + (int)(first.n + strlen(label)) + 1 > f->end;
	if (f->omitted)
		return;
	int after = grid_text(f->g, f->x, f->y, -1, LOOK_BOLD, first);
	after = grid_printf(f->g, after, f->y, -1, LOOK_DIM, " %s", label);
	grid_spot(f->g, (struct spot){ .r = { f->x, f->y, after - f->x, 1 }, .kind = SPOT_KEY, .value = key });
	f->x = after + 2;
}

static void add_selection(struct footer *f, struct dash *d)
{
	int x = f->x;
	grid_put(f->g, x, f->y, LOOK_BOLD | LOOK_REVERSE, grid_glyph(f->g, GLYPH_CURSOR));
	f->x = grid_str(f->g, x + 1, f->y, -1, LOOK_BOLD | LOOK_REVERSE, lane_name(source_lanes(d->source), d->node)) + 1;
	grid_node_spot(f->g, (struct rect){ x, f->y, f->x - x, 1 }, d->node);
	add_key(f, 'm', "m", "menu");
}

static const char *play_label(const struct dash *d)
{
	return d->playing || (d->follow && d->live && !d->live_sim) ? "pause" : "play";
}

static void add_demo_keys(struct footer *f, const struct dash *d)
{
	if (!d->narration.branch) {
		add_key(f, KEYS_PAGE_DOWN, "PgDn", "next step");
		add_key(f, KEYS_PAGE_UP, "PgUp", "previous");
		return;
	}
	if (d->demo && d->demo->goal)
		add_key(f, ':', ":", "command");
	add_key(f, ' ', "space", play_label(d));
	if (d->live_sim)
		add_key(f, 'u', "u", "undo");
	add_key(f, 'r', "r", d->demo && d->demo->goal ? "restart" : "return");
	add_key(f, 'S', "S", "save");
}

/* While Flow plays, its selection comes and goes. */
static bool has_selected_event(struct dash *d)
{
	enum view view = list_view(d);
	if (view == VIEW_FLOW && (d->playing || d->follow))
		return d->at > 0;
	return d->source && list_event(d, view, list_selected(d, view));
}

/* NULL if its key would not do here what its label says. */
static const char *label_of(struct dash *d, const struct action *a)
{
	if (strcmp(a->name, "play") == 0)
		return d->narration.branch ? NULL : play_label(d);
	if (strcmp(a->name, "failure") == 0 && !d->home.failure.lab)
		return NULL;
	if (strcmp(a->name, "enter") == 0 && d->view != VIEW_HOME && (d->inspector || !has_selected_event(d)))
		return NULL;
	return a->key[0] == 'n' && *d->find ? NULL : a->label;
}

static void add_failure_keys(struct footer *f, struct dash *d)
{
	struct buf rule = BUF_EMPTY;
	buf_printf(&rule, "rule %d", failure_rule(d));
	if (has_selected_event(d))
		add_key(f, KEYS_ENTER, "Enter", "Flow");
	if (failure_rule(d))
		add_key(f, 'r', "r", buf_cstr(&rule));
	if (source_call_stacks(d->source) || d->code)
		add_key(f, 'e', "e", "edit");
	if (failure_is_open(d) && action_is_offered(d, action_named(d, SLICE("debug"))))
		add_key(f, 'D', "D", "debug");
	if (failure_is_open(d))
		add_key(f, 's', "s", "shrink");
	else
		add_key(f, '1', "1", "Cluster");
	if (d->live && d->live_sim)
		add_key(f, 'u', "u", "undo");
	add_key(f, 'v', "v", "more");
	buf_done(&rule);
}

static void add_picture_key(struct footer *f, struct dash *d)
{
	struct cluster_pictures list = cluster_pictures(d);
	char label[LABEL_W + 8];
	snprintf(label, sizeof label, "picture %d/%d", list.shown + 1, list.n);
	if (list.n > 1 && (!d->narration.title || list.shown > 0))
		add_key(f, 'v', "v", label);
}

static void add_lesson_keys(struct footer *f, struct dash *d)
{
	struct lesson_key keys[LESSON_FOOTER_MAX];
	for (int i = 0, n = lesson_footer(d, keys); i < n; i++)
		add_key(f, keys[i].key, keys[i].name, keys[i].label);
}

static void add_own_cluster_keys(struct footer *f, struct dash *d)
{
	add_selection(f, d);
	add_key(f, KEYS_TAB, "Tab", "node");
	if (own_cluster_can_act(d))
		add_key(f, 'x', "x", own_cluster_next_action(d) ? "next" : "answer");
	add_key(f, ' ', "space", play_label(d));
	add_key(f, 'e', "e", "edit");
	add_picture_key(f, d);
	add_key(f, 'u', "u", "undo");
}

/* The most useful keys come first, because a narrow window omits the last. */
static void add_view_keys(struct footer *f, struct dash *d)
{
	bool shows_run = d->source && action_is_here(d, action_named(d, SLICE("menu")));
	bool can_inject = shows_run && inject_is_possible(d), demo = shows_run && d->narration.say;
	if (*d->find && d->view != VIEW_HOME && !d->inspector) {
		add_key(f, 'n', "n", "next match");
		add_key(f, KEYS_ESC, "Esc", "end search");
	}
	if (can_inject)
		add_selection(f, d);
	if (shows_run && sharing_is_on(d)) {
		add_key(f, 'J', "J", "address");
		add_key(f, 'X', "X", sharing_is_paused(d) ? "resume visitors" : "pause visitors");
	}
	if (can_inject && d->live && dash_moment(d)->manual) {
		add_key(f, 'T', "T", "timer");
		add_key(f, 'w', "w", "messages");
		add_key(f, 'd', "d", "deliver all");
	}
	if (demo)
		add_demo_keys(f, d);
	if (can_inject && d->live && !demo && performance_is_measured(&d->survey, d->source, d->at))
		add_key(f, ')', "(/)", "clients");
	if (can_inject && d->live)
		add_key(f, KEYS_TAB, "Tab", "node");
	if (can_inject && d->live && !(d->narration.branch && d->demo && d->demo->goal))
		add_key(f, ':', ":", "command");
	if (can_inject && d->live && !demo && !inject_state(d).sockets)
		add_key(f, 'L', "L", d->survey.load_seq ? "stop load" : "load");
	if (demo && !d->narration.branch)
		add_key(f, 'A', "A", "auto");
	if (shows_run && !demo && !d->follow && !d->live_sim && !source_finished(d->source))
		add_key(f, 'F', "F", "follow");
	for (const struct action *a = all_actions; a->name; a++) {
		const char *label = a->label && action_is_offered(d, a) ? label_of(d, a) : NULL;
		if (label)
			add_key(f, a->key[0], a->keys, label);
		if (shows_run && d->view == VIEW_CLUSTER && strcmp(a->name, "play") == 0)
			add_picture_key(f, d);
		if (shows_run && d->code && strcmp(a->name, "play") == 0)
			add_key(f, 'e', "e", "edit");
	}
}

void view_footer(struct dash *d, struct grid *g, int y)
{
	enum { ALWAYS_W = 15 };
	struct footer f = { g, 1, y, g->w - ALWAYS_W - 3, false }, always = { g, g->w - ALWAYS_W, y, g->w, false };
	if (d->prompt == PROMPT_SURE) /* its question names the keys */
		return;
	if (d->prompt != PROMPT_NONE) {
		grid_str(g, 1, y, g->w - 2, d->editor.refused ? LOOK_RED : LOOK_DIM, d->editor.hint);
		return;
	}
	if (d->help) {
		add_key(&f, KEYS_PAGE_DOWN, "PgDn", "more");
		add_key(&f, KEYS_PAGE_UP, "PgUp", "previous");
	} else if (d->menu.items && d->menu.of_messages) {
		add_key(&f, KEYS_ENTER, "Enter", "deliver");
		add_key(&f, 'x', "x", "drop");
		add_key(&f, '+', "+", "duplicate");
		add_key(&f, 'd', "d", "deliver all");
		add_key(&f, 'u', "u", "undo");
		add_key(&f, KEYS_DOWN, "up/down", "move");
	} else if (d->menu.items) {
		add_key(&f, KEYS_ENTER, "Enter", "choose");
		add_key(&f, KEYS_TAB, "Tab", d->menu.peer == LANE_NONE ? "next node" : "next link");
		add_key(&f, KEYS_DOWN, "up/down", "move");
	} else if (lesson_is_shown(d)) {
		add_lesson_keys(&f, d);
	} else if (own_cluster_is_shown(d) && d->view == VIEW_CLUSTER && !dash_moment(d)->manual) {
		add_own_cluster_keys(&f, d);
	} else if (failure_shows(d, FAILURE_SUMMARY)) {
		add_failure_keys(&f, d);
	} else if (!failure_shows(d, FAILURE_RULE)) {
		add_view_keys(&f, d);
	}
	if (f.omitted)
		grid_put(g, f.x - 1, y, LOOK_DIM, grid_glyph(g, GLYPH_ELLIPSIS));
	add_key(&always, '?', "?", "keys");
	add_key(&always, 'q', "q", action_back_quits(d) && !d->menu.items ? "quit" : "back");
}
