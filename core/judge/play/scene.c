/* scene.c - reads a script and plays it as it reads: a step is done before the next one is looked at. */
#include "scene.h"

#include <stdlib.h>

#include "judge/lab/calls.h"
#include "judge/lab/phase.h"
#include "missing_node.h"
#include "needs.h"
#include "play.h"

enum { TOKENS = 6, HOLD_MS = 600000 };

struct scene {
	const struct scene_word *words;
	lane_set named[26];
	bool assigned[26];
};

/* --- sets --- */

lane_set scene_all(const struct play *p)
{
	return lanes_all_nodes(&p->lanes);
}

lane_set scene_here(const struct play *p)
{
	lane_set here = scene_all(p) & ~p->apart;
	for (int i = 0; i < p->lanes.nodes; i++)
		here &= p->node[i].up && !p->node[i].paused ? ~(lane_set)0 : ~lane_bit(i);
	return here;
}

int lane_first(lane_set set)
{
	if (!set)
		missing_node();
	int i = 0;
	while (!(set & lane_bit(i)))
		i++;
	return i;
}

int play_one(struct play *p, lane_set of)
{
	if (!of)
		missing_node();
	for (uint64_t skip = rng_below(&p->rng, (uint64_t)lane_set_count(of)); skip > 0; skip--)
		of &= of - 1;
	return lane_first(of);
}

lane_set play_some(struct play *p, lane_set of, int n)
{
	lane_set some = 0;
	while (n-- > 0 && of & ~some)
		some |= lane_bit(play_one(p, of & ~some));
	return some;
}

const char *say_nodes(struct play *p, lane_set set)
{
	struct buf b = BUF_EMPTY;
	lane_set_print(&b, &p->lanes, set);
	const char *text = play_text(p, "%s", b.n ? buf_cstr(&b) : "nobody");
	buf_done(&b);
	return text;
}

const char *say_states(struct play *p, lane_set set, const char *(*state_of)(struct play *, int node))
{
	const char *state[NODES_MAX], *text = "";
	for (lane_set rest = set; rest; rest &= rest - 1) {
		int node = lane_first(rest);
		state[node] = state_of(p, node) + strlen(play_node_name(p, node));
	}
	while (set) {
		const char *first = state[lane_first(set)];
		lane_set same = 0;
		for (lane_set rest = set; rest; rest &= rest - 1)
			if (strcmp(state[lane_first(rest)], first) == 0)
				same |= lane_bit(lane_first(rest));
		text = play_text(p, "%s%s%s%s%s", text, *text ? "; " : "", lane_set_count(same) > 1 ? "each of " : "",
			say_nodes(p, same), first);
		set &= ~same;
	}
	return text;
}

/* --- steps --- */

void scene_cut(struct play *p, const struct partition *part, lane_set apart)
{
	if (!play_partition(p, part))
		return;
	p->cuts = *part;
	p->apart = apart;
}

void scene_alone(struct play *p, lane_set set)
{
	struct partition part = { { 0 } };
	for (int i = 0; i < p->lanes.nodes; i++)
		part.drop[i] = set & lane_bit(i) ? scene_all(p) & ~lane_bit(i) : set;
	play_note(p, "partition: all links to and from %s are down", say_nodes(p, set));
	scene_cut(p, &part, set);
}

void scene_star(struct play *p, int hub, lane_set spokes)
{
	struct partition part;
	partition_star(&part, &p->lanes, hub, spokes);
	play_note(p, "partition: the only links are between %s and %s", play_node_name(p, hub), say_nodes(p, spokes));
	scene_cut(p, &part, scene_all(p) & ~spokes & ~lane_bit(hub));
}

static void do_split(struct play *p, lane_set set, int64_t n)
{
	struct partition part;
	(void)n;
	partition_split(&part, &p->lanes, set);
	play_note(p, "partition: %s | %s", say_nodes(p, set), say_nodes(p, scene_all(p) & ~set));
	scene_cut(p, &part, scene_all(p) & ~set);
}

static void each(struct play *p, lane_set set, void (*act)(struct play *, int))
{
	for (; set; set &= set - 1)
		act(p, lane_first(set));
}

void scene_kill(struct play *p, lane_set set) { each(p, set, play_kill); }
void scene_start(struct play *p, lane_set set) { each(p, set, play_start); }

static void do_alone(struct play *p, lane_set set, int64_t n) { (void)n, scene_alone(p, set); }
static void do_heal(struct play *p, lane_set set, int64_t n) { (void)set, (void)n, play_heal(p); }
static void do_kill(struct play *p, lane_set set, int64_t n) { (void)n, scene_kill(p, set); }
static void do_start(struct play *p, lane_set set, int64_t n) { (void)n, scene_start(p, set); }
static void do_pause(struct play *p, lane_set set, int64_t n) { (void)n, each(p, set, play_pause); }
static void do_resume(struct play *p, lane_set set, int64_t n) { (void)n, each(p, set, play_resume); }
static void do_for(struct play *p, lane_set set, int64_t n) { (void)set, play_for(p, n); }

static void do_deaf(struct play *p, lane_set set, int64_t n)
{
	struct partition part = p->cuts;
	(void)n;
	for (int i = 0; i < p->lanes.nodes; i++)
		part.drop[i] |= set & lane_bit(i) ? scene_all(p) & ~lane_bit(i) : 0;
	play_note(p, "one-way partition: %s can send but not receive", say_nodes(p, set));
	scene_cut(p, &part, p->apart | set);
}

/* A time of 0 ends it. What has waited arrives before the next step, which may be to hold what follows. */
static void do_hold(struct play *p, lane_set set, int64_t ms)
{
	struct fault late = { .kind = FAULT_LATE, .from = set, .to = scene_all(p), .mean_ns = ms * NS_PER_MS };
	if (ms) {
		play_fault(p, late);
		return;
	}
	play_fault_quietly(p, &late);
	play_for(p, 0);
}

static const struct scene_word common[] = {
	{ .name = "alone", .act = do_alone }, { .name = "split", .act = do_split }, { .name = "deaf", .act = do_deaf },
	{ .name = "hold", .act = do_hold, .n = HOLD_MS }, { .name = "release", .act = do_hold },
	{ .name = "heal", .act = do_heal },
	{ .name = "kill", .act = do_kill }, { .name = "start", .act = do_start }, { .name = "pause", .act = do_pause },
	{ .name = "resume", .act = do_resume }, { .name = "for", .act = do_for }, { 0 },
};

void scene_restart(struct play *p, lane_set set)
{
	scene_kill(p, set);
	scene_start(p, set);
}

void scene_garbage(struct play *p)
{
	struct slice body;
	for (size_t i = 0; (body = call_garbage(p, i)).s; i++)
		for (int node = 0; node < p->lanes.nodes; node++)
			play_throw(p, node, body);
}

static void do_restart(struct play *p, lane_set set, int64_t n) { (void)n, scene_restart(p, set); }
static void do_garbage(struct play *p, lane_set set, int64_t n) { (void)set, (void)n, scene_garbage(p); }
static void do_mute(struct play *p, lane_set set, int64_t n) { (void)n, play_cut_one_way(p, set, scene_all(p) & ~set); }
static void do_outlast(struct play *p, lane_set set, int64_t n) { (void)set, play_long_outage(p, LONG_OUTAGE_MS, n); }

static void do_lossy(struct play *p, lane_set set, int64_t percent)
{
	(void)set;
	play_loss(p, (uint32_t)percent);
	play_duplicate(p, (uint32_t)percent);
	play_reorder(p, (uint32_t)percent);
}

/* A lab's word of the same name takes precedence over these. */
static const struct scene_word defaults[] = {
	{ .name = "restart", .act = do_restart }, { .name = "garbage", .act = do_garbage },
	{ .name = "mute", .act = do_mute }, { .name = "outlast", .act = do_outlast }, { .name = "lossy", .act = do_lossy },
	{ 0 },
};

/* --- reading --- */

static _Noreturn void refuse(struct play *p, const char *at, const char *why)
{
	play_unknown(p, play_text(p, "invalid lab script at \"%.40s\": %s", at, why));
}

static const struct scene_word *word_find(const struct scene_word *words, struct slice name)
{
	while (words && words->name && !slice_is(name, words->name))
		words++;
	return words && !words->name ? word_find(words->more, name) : words;
}

/* What stands between spaces; signs stand for themselves. */
static struct slice token_next(const char **at)
{
	*at += strspn(*at, " ");
	struct slice t = { *at, strcspn(*at, " ;()") };
	t.n += !t.n && **at;
	*at += t.n;
	return t;
}

static bool is_name(char c)
{
	return c >= 'a' && c <= 'z';
}

static lane_set letters(struct play *p, struct slice names)
{
	lane_set set = 0;
	for (size_t i = 0; i < names.n; i++) {
		if (!is_name(names.s[i]) || !p->scene->assigned[names.s[i] - 'a'])
			refuse(p, names.s, "this is not a node, a set of the lab, or a name that has been assigned");
		set |= p->scene->named[names.s[i] - 'a'];
	}
	return set;
}

/* "all-ab" */
static lane_set set_read(struct play *p, struct slice text)
{
	const char *minus = memchr(text.s, '-', text.n);
	struct slice first = { text.s, minus ? (size_t)(minus - text.s) : text.n };
	struct slice rest = minus ? (struct slice){ minus + 1, text.n - first.n - 1 } : SLICE("");
	if (!first.n || (minus && !rest.n))
		refuse(p, text.s, "a set is missing beside the minus");
	const struct scene_word *word = word_find(p->scene->words, first);
	int lane = lane_find(play_written_lanes(p), first);
	lane_set set = slice_is(first, "all") ? scene_all(p) : slice_is(first, "here") ? scene_here(p) :
		lane_is_node(&p->lanes, lane) ? lane_bit(lane) : word && word->set ? word->set(p) : letters(p, first);
	return set & ~letters(p, rest);
}

/* "a = leader", "a = 2 of all-b" */
static void name_set(struct play *p, const struct slice *t, size_t n)
{
	int64_t some;
	bool chance = n == 5 && slice_int(t[2], &some) && slice_is(t[3], "of");
	if (t[0].n != 1 || !is_name(t[0].s[0]) || (n != 3 && !chance))
		refuse(p, t[0].s, "expected \"a = SET\" or \"a = N of SET\", with one lowercase letter");
	lane_set set = set_read(p, t[n - 1]);
	p->scene->named[t[0].s[0] - 'a'] = chance ? play_some(p, set, (int)some) : set;
	p->scene->assigned[t[0].s[0] - 'a'] = true;
}

/* A built-in word must get what it acts on, and nothing that it would ignore. */
static void check_operands(struct play *p, const char *at, const struct scene_word *word, size_t sets, size_t numbers)
{
	bool needs_number = word->act == do_for || word->act == do_lossy || word->act == do_outlast;
	bool needs_set = !needs_number && word->act != do_heal && word->act != do_garbage;
	if (needs_set != (sets > 0))
		refuse(p, at, needs_set ? "it needs a set of nodes, such as n2" : "it takes no nodes");
	if (needs_number != (numbers > 0) && word->act != do_hold)
		refuse(p, at, needs_number ? "it needs a whole number, without a unit" : "it takes no number");
}

static void play_star(struct play *p, const struct slice *t, size_t n)
{
	lane_set hub = n == 3 ? set_read(p, t[1]) : 0;
	if (!hub)
		refuse(p, t[0].s, "it needs one node, and the set that stays linked to it");
	scene_star(p, lane_first(hub), set_read(p, t[2]));
}

static void step_play(struct play *p, const struct slice *t, size_t n)
{
	if (n >= 3 && slice_is(t[1], "=")) {
		name_set(p, t, n);
		return;
	}
	const struct scene_word *own = word_find(p->scene->words, t[0]), *word = word_find(common, t[0]);
	if (slice_is(t[0], "star") && (n == 3 || !own)) {
		play_star(p, t, n);
		return;
	}
	word = word ? word : own ? own : word_find(defaults, t[0]);
	if (!word)
		refuse(p, t[0].s, p->scene->words ? "there is no such step" :
			"there is no such step. A lab's own words need a .play that passes them to play_phases");
	int64_t number = word->n;
	lane_set set = 0;
	size_t numbers = 0;
	for (size_t i = 1; i < n; i++)
		if (slice_int(t[i], &number))
			numbers++;
		else
			set |= set_read(p, t[i]);
	if (word != own)
		check_operands(p, t[0].s, word, n - 1 - numbers, numbers);
	if (numbers > 1 || (!word->act && n > 1))
		refuse(p, t[0].s, "it has too many operands");
	if (word->act)
		word->act(p, set, number);
	else
		word->set(p);
}

/* Up to the end, or the closing bracket; returns the place after it. */
static const char *steps_play(struct play *p, const char *at)
{
	struct slice t[TOKENS];
	size_t n = 0;
	for (;;) {
		struct slice token = token_next(&at);
		int64_t times;
		if (n == 2 && slice_is(token, "(") && slice_is(t[1], "x") && slice_int(t[0], &times)) {
			const char *begin = at;
			if (times < 1)
				refuse(p, t[0].s, "steps must be repeated at least once");
			while (times-- > 0)
				at = steps_play(p, begin);
			n = 0;
		} else if (!token.n || slice_is(token, ";") || slice_is(token, ")")) {
			if (n)
				step_play(p, t, n);
			n = 0;
			if (!slice_is(token, ";"))
				return at;
		} else if (n < TOKENS) {
			t[n++] = token;
		} else {
			refuse(p, t[0].s, "it has too many operands");
		}
	}
}

/* Otherwise a closing bracket would end the script early. */
static void check_brackets(struct play *p, const char *script)
{
	int open = 0;
	for (const char *at = script; *at; at++)
		if ((open += (*at == '(') - (*at == ')')) < 0)
			refuse(p, at, "this bracket was not opened");
	if (open)
		refuse(p, script, "a bracket is not closed");
}

bool scene_looks_like_script(const char *text)
{
	struct slice first = token_next(&text);
	return strpbrk(text, ";=(") || slice_is(first, "star") || word_find(common, first) || word_find(defaults, first);
}

void scene_play(struct play *p, const char *script, const struct scene_word *words)
{
	p->scene = NULL;
	scene_continue(p, script, words);
}

void scene_continue(struct play *p, const char *script, const struct scene_word *words)
{
	if (!p->scene)
		p->scene = arena_zero(&p->arena, sizeof *p->scene);
	p->scene->words = words;
	check_brackets(p, script);
	steps_play(p, script);
}
