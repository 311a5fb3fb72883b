#include "menu.h"

#include <stdio.h>

#include "base/shorten.h"
#include "judge/lab/calls.h"
#include "judge/play/live/request_examples.h"
#include "model/injection.h"
#include "model/sharing.h"
#include "scenario/run_command.h"
#include "scenario/scenario.h"
#include "session/session_state.h"
#include "session/typed_command.h"
#include "action.h"
#include "prompt.h"

enum { TIMERS_OFFERED = 3 };

/* In the texts, @ is the selected node and # its peer. A key means the same as outside the menu, if it can. */
struct entry {
	int key;
	const char *label, *command;
	bool edit;
};

static const struct entry before_requests[] = {
	{ 'K', "crash", "crash @", false },
	{ 's', "restart", "restart @", false },
	{ 'p', "pause", "pause @", false },
	{ 'p', "resume", "resume @", false },
	{ 'I', "isolate", "isolate @", false },
	{ 'C', "reconnect", "reconnect @", false },
	{ '0', "heal the whole network", "heal", false },
	{ 0 },
};

static const struct entry by_hand[] = {
	{ 'W', "manual mode: on", "manual on", false },
	{ 'W', "manual mode: off", "manual off", false },
	{ 0 },
};

static const struct entry after_requests[] = {
	{ 'c', "split off with others", "partition @ ", true },
	{ 'o', "drop all it sends", "cut @ > *", false },
	{ 'i', "drop all it receives", "cut * > @", false },
	{ 'd', "delay its messages", "delay @ 100ms", true },
	{ '%', "lose some messages", "loss @ 30%", true },
	{ 'z', "slow it down", "slow @ 5ms", true },
	{ 'Z', "slow down all nodes", "slow all 1ms", true },
	{ 'n', "restore its speed", "slow @ off", false },
	{ 'N', "restore all speeds", "slow all off", false },
	{ 't', "set its clock", "skew @ +5s", true },
	{ 'f', "speed up its clock", "drift @ +10%", true },
	{ 'P', "cut its power", "powerloss @", false },
	{ 'X', "corrupt its disk", "corrupt @", false },
	{ 'B', "make it lie", "lie @", false },
	{ 0 },
};

static const struct entry of_link[] = {
	{ 'c', "cut both ways", "cut @ #", false },
	{ '>', "cut from @ to #", "cut @ > #", false },
	{ '<', "cut from # to @", "cut # > @", false },
	{ 'C', "reconnect", "reconnect @ #", false },
	{ 'd', "delay messages", "delay @ # 100ms", true },
	{ '%', "lose some messages", "loss @ # 30%", true },
	{ 'D', "duplicate messages", "duplicate @ # 100%", true },
	{ 'o', "reorder messages", "reorder @ # 50%", true },
	{ 'x', "lose @'s next message", "lose @ > #", false },
	{ 'h', "hold @'s next message", "hold @ > # for 1s", true },
	{ 'X', "lose one type from @", "lose @ > # every TYPE", true },
	{ 'H', "hold one type from @", "hold @ > # every TYPE", true },
	{ 'a', "repeat @'s last message", "redeliver @ > #", false },
	{ '0', "heal the whole network", "heal", false },
	{ 0 },
};

static void expand(char *out, size_t size, const struct dash *d, const char *text)
{
	struct buf b = BUF_EMPTY;
	for (; *text; text++)
		if (*text == '@' || *text == '#')
			buf_str(&b, lane_name(source_lanes(d->source), *text == '@' ? d->node : d->menu.peer));
		else
			buf_char(&b, *text);
	shorten_copy(out, size, buf_as_slice(&b));
	buf_done(&b);
}

static struct menu_item *add(struct dash *d, const struct entry *entry)
{
	struct menu_item *item = &d->menu.item[d->menu.items++];
	*item = (struct menu_item){ .key = entry->key, .edit = entry->edit };
	expand(item->label, sizeof item->label, d, entry->label);
	expand(item->command, sizeof item->command, d, entry->command);
	return item;
}

static enum typed_result try_command(const struct run_state *s, const char *command)
{
	struct buf text = BUF_EMPTY;
	struct err ignored;
	enum typed_result result = typed_command_translate(s, slice_of(command), &text, &ignored);
	buf_done(&text);
	return result;
}

static void add_faults(struct dash *d, const struct run_state *s, const struct entry *entry)
{
	for (; entry->label; entry++) {
		enum typed_result result = try_command(s, add(d, entry)->command);
		if (result == TYPED_INVALID || (result == TYPED_NO_EFFECT && !entry->edit))
			d->menu.items--;
	}
}

/* False if no node serves it. The label names the receiver, unless that is the selected node. */
static bool add_request(struct dash *d, const struct run_state *s, const char *type, const json_t *example, int key)
{
	const struct call *call = s->lab ? call_asked(s->lab, slice_of(type)) : NULL;
	struct menu_item *item = &d->menu.item[d->menu.items];
	struct buf line = BUF_EMPTY;
	bool is_served = request_example_print(&line, s, example, d->node);
	int receiver = request_is_served_by(example, d->node) ? 0 : (int)strcspn(buf_cstr(&line), " ");
	*item = (struct menu_item){ .key = key, .about = call ? call->says : NULL,
		.edit = json_object_size(json_get(example, "fields")) > 0 || (call && strchr(call->ask, '{')) };
	snprintf(item->label, sizeof item->label, "request%s%.*s: %.30s", receiver ? " to " : "", receiver,
		buf_cstr(&line), type);
	shorten_copy(item->command, sizeof item->command, buf_as_slice(&line));
	buf_done(&line);
	d->menu.items += is_served;
	return is_served;
}

/* A socket server takes lines of text. Offers the demo's first line for each first word, and returns their number. */
static size_t add_lines_of_demo(struct dash *d, const struct scenario *demo)
{
	json_t *seen = json_object();
	size_t n = 0;
	for (const struct scenario_action *a = demo->actions; a < demo->actions + demo->actions_n && n < 9; a++) {
		struct slice line = slice_of(a->text);
		if (run_is_send(line_take_word(&line)))
			line_take_word(&line);
		struct slice rest = line, word = line_take_word(&rest);
		if ((a->kind != ACTION_SEND && a->kind != ACTION_REQUEST) || member_get(seen, word))
			continue;
		member_set(seen, word, json_true());
		struct menu_item *item = add(d, &(struct entry){ '0' + (int)++n, "send a line", "@", true });
		size_t used = strlen(item->command);
		item->command[used++] = ' ';
		shorten_copy(item->command + used, sizeof item->command - used, line);
	}
	json_decref(seen);
	return n;
}

static void add_requests(struct dash *d, const struct run_state *s)
{
	const size_t room = MENU_ITEMS - ARRAY_LEN(before_requests) - ARRAY_LEN(after_requests) - ARRAY_LEN(by_hand) -
		TIMERS_OFFERED;
	json_t *examples = sharing_is_paused(d) ? NULL : request_examples(s), *example; /* they repeat visitors' text */
	const char *type;
	size_t n = s->sockets && s->demo ? add_lines_of_demo(d, s->demo) : 0;
	json_object_foreach(examples, type, example)
		if (n >= room || add_request(d, s, type, example, n < 9 ? '1' + (int)n : 0))
			n++;
	json_decref(examples);
	if (n == 0 || n > room)
		add(d, &(struct entry){ 'r', "send a request", s->sockets ? "@ hello" : "request @ ", true });
}

static void add_steps_by_hand(struct dash *d, const struct run_state *s)
{
	struct pending_timers timers;
	pending_timers_find(&timers, s, d->node, "");
	for (int i = 0; i < timers.n && i < TIMERS_OFFERED; i++) {
		struct menu_item *item = add(d, &(struct entry){ timers.n == 1 ? 'T' : 0, "", "", false });
		snprintf(item->label, sizeof item->label, "fire timer: %s", timers.word[i]);
		snprintf(item->command, sizeof item->command, "fire %s %s", lane_name(s->lanes, d->node), timers.word[i]);
		d->menu.items -= try_command(s, item->command) != TYPED_OK;
	}
	if (try_command(s, "deliver") == TYPED_OK)
		add(d, &(struct entry){ 'w', "messages in flight", "in-flight", false });
	add_faults(d, s, by_hand);
}

static bool begin(struct dash *d, int peer)
{
	d->menu.items = d->menu.at = 0;
	d->menu.peer = peer;
	d->menu.of_messages = false;
	d->message[0] = '\0';
	d->help = false;
	if (!inject_is_possible(d))
		dash_say(d, true, "this run cannot be changed: faults and requests need a live run, or a stored sim run");
	return !*d->message;
}

void menu_open_node(struct dash *d)
{
	if (!begin(d, LANE_NONE))
		return;
	struct run_state s = inject_state(d);
	enum life life = run_state_life(&s, d->node);
	struct buf role = BUF_EMPTY;
	if (life == LIFE_UP)
		run_state_role(&s, d->node, &role);
	else
		buf_str(&role, life == LIFE_DOWN ? "down" : "paused");
	snprintf(d->menu.title, sizeof d->menu.title, "Node %s%s%.40s", lane_name(s.lanes, d->node), role.n ? ": " : "",
		buf_cstr(&role));
	buf_done(&role);
	add_faults(d, &s, before_requests);
	if (life != LIFE_DOWN)
		add_requests(d, &s);
	if (s.lanes->nodes > 1 || d->survey.services)
		add(d, &(struct entry){ 'l', "one of its links", "link", false });
	add_steps_by_hand(d, &s);
	add_faults(d, &s, after_requests);
}

/* The selected node itself if there is no other. */
static int next_peer(const struct dash *d, int peer, int by)
{
	int lanes = source_lanes(d->source)->nodes + (d->survey.services ? SERVICES : 0);
	peer = (peer + by + lanes) % lanes;
	return peer == d->node ? (peer + by + lanes) % lanes : peer;
}

void menu_open_link(struct dash *d, int peer)
{
	if (!begin(d, peer == LANE_NONE ? next_peer(d, d->node, 1) : peer))
		return;
	struct run_state s = inject_state(d);
	expand(d->menu.title, sizeof d->menu.title, d, "Link between @ and #");
	if (d->menu.peer == d->node)
		dash_say(d, true, "a link needs two different nodes");
	else
		add_faults(d, &s, of_link);
}

/* --- the messages in flight --- */

static void add_message(struct dash *d, const struct run_state *s, const struct pending_message *m)
{
	struct menu_item *item = &d->menu.item[d->menu.items++];
	struct buf label = BUF_EMPTY, command = BUF_EMPTY;
	pending_message_print(&label, s, m);
	fault_print(&command, s->lanes, &m->name);
	*item = (struct menu_item){ .key = d->menu.items <= 9 ? '0' + d->menu.items : 0 };
	shorten_copy(item->label, sizeof item->label, buf_as_slice(&label));
	shorten_copy(item->command, sizeof item->command, slice_of(strchr(buf_cstr(&command), ' ') + 1));
	buf_done(&label);
	buf_done(&command);
}

/* False if there are none. */
static bool list_messages(struct dash *d, int at)
{
	struct run_state s = inject_state(d);
	struct pending_messages list;
	pending_messages_find(&list, &s);
	d->menu.of_messages = true;
	for (int i = 0; i < list.n; i++)
		add_message(d, &s, &list.message[i]);
	d->menu.at = at < list.n ? at : 0;
	if (list.omitted)
		snprintf(d->menu.title, sizeof d->menu.title, "The newest %d of %zu messages in flight", list.n,
			list.omitted + (size_t)list.n);
	else
		snprintf(d->menu.title, sizeof d->menu.title, "Messages in flight, the oldest first");
	return list.n > 0;
}

void menu_open_messages(struct dash *d)
{
	if (!begin(d, LANE_NONE))
		return;
	struct run_state s = inject_state(d);
	if (strcmp(s.fabric, "sim") != 0 || s.sockets || s.servers)
		dash_say(d, true, "messages can be chosen only on sim, and only if they are JSON");
	else if (!list_messages(d, 0))
		dash_say(d, true, "no message is in flight%s", s.now->manual ? "" : "; W makes them wait for you");
}

/* The list stays open for the next choice, unless the run must first be forked. */
static void act_on_message(struct dash *d, int index, const char *verb)
{
	char line[PROMPT_MAX + FAULT_TYPE_MAX];
	snprintf(line, sizeof line, "%s %s", verb, d->menu.item[index].command);
	d->menu.items = 0;
	inject(d, line);
	if (d->prompt == PROMPT_NONE && !d->message_bad)
		list_messages(d, index);
}

/* --- keys --- */

void menu_choose(struct dash *d, int index)
{
	if (index >= d->menu.items)
		return;
	if (d->menu.of_messages) {
		act_on_message(d, index, "deliver");
		return;
	}
	const struct menu_item item = d->menu.item[index];
	d->menu.items = 0;
	if (item.edit)
		prompt_open(d, PROMPT_COMMAND, item.command);
	else
		action_command(d, item.command);
}

static void change_target(struct dash *d, int by)
{
	int nodes = source_lanes(d->source)->nodes;
	if (d->menu.of_messages) {
		d->menu.at = (d->menu.at + by + d->menu.items) % d->menu.items;
		return;
	}
	if (d->menu.peer != LANE_NONE) {
		menu_open_link(d, next_peer(d, d->menu.peer, by));
		return;
	}
	d->node = (d->node + by + nodes) % nodes;
	menu_open_node(d);
}

bool menu_key(struct dash *d, int key)
{
	struct menu *m = &d->menu;
	for (int i = 0; i < m->items; i++)
		if (m->item[i].key == key) {
			menu_choose(d, i);
			return true;
		}
	if (m->of_messages && (key == 'x' || key == '+')) {
		act_on_message(d, m->at, key == 'x' ? "lose" : "redeliver");
		return true;
	}
	switch (key) {
	case KEYS_DOWN: case 'j': m->at = (m->at + 1) % m->items; break;
	case KEYS_UP: case 'k': m->at = (m->at + m->items - 1) % m->items; break;
	case KEYS_PAGE_DOWN: case KEYS_END: m->at = m->items - 1; break;
	case KEYS_PAGE_UP: case KEYS_HOME: m->at = 0; break;
	case KEYS_TAB: case KEYS_RIGHT: change_target(d, 1); break;
	case KEYS_BACK_TAB: case KEYS_LEFT: change_target(d, -1); break;
	case KEYS_ENTER: menu_choose(d, m->at); break;
	default:
		m->items = 0;
		return key == KEYS_ESC || key == KEYS_CTRL_C || key == 'q' || key == (m->of_messages ? 'w' : 'm');
	}
	return true;
}
