#include "fault_command.h"

#include <ctype.h>

#include "run_command.h"

const struct typed_verb typed_verbs[] = {
	{ "crash", "kill", "`crash n2`, `crash leader`, `crash n1 n2`" },
	{ "restart", "start", "`restart n2`, `restart all`" },
	{ "partition", "cut", "`partition n1 n2` (from the rest), `partition n1 | n2 n3`" },
	{ "request", "send", "`request n1 TYPE NAME=VALUE`, `request leader TYPE VALUE`" },
	{ "delay", "latency", "`delay 100ms`, `delay n1 100ms`, `delay n1 > n2 1s`" },
	{ "isolate", "isolate", "`isolate n1`, `isolate leader`" },
	{ "reconnect", "uncut", "`reconnect n1`, `reconnect n1 n2`" },
	{ "timeout", "fire", "`timeout n2` (its next timer), `timeout n2 TIMER`" },
	{ "send", "send", "`send n1 TYPE NAME=VALUE`" },
	{ "halves", "halves", "`halves n1`" },
	{ "bridge", "bridge", "`bridge n1`" },
	{ "ring", "ring", "`ring`" },
#define X(id, name, takes, flags, undo, title, examples) { name, name, examples },
	FAULT_KINDS(X)
#undef X
	{ "lie", "lie", "`lie n1`, `lie n1 TEST` (as in that test), `lie off`" },
	{ "load", "load", "`load on`, `load 16` (clients that never pause), `load 500/s`, `load off`" },
	{ 0 },
};

const struct typed_verb *typed_verb_find(struct slice word)
{
	for (const struct typed_verb *v = typed_verbs; v->word; v++)
		if (slice_is(word, v->word))
			return v;
	return NULL;
}

/* --- full forms --- */

/* "n2 n3" becomes "n2,n3": people leave out commas. */
static void add_commas(struct buf *b, const struct lanes *l, struct slice line)
{
	bool name = false;
	while (line.n) {
		struct slice word = line_take_word(&line);
		bool joins = name && lane_find(l, word) >= 0;
		buf_str(b, !b->n ? "" : joins ? "," : " ");
		buf_slice(b, word);
		size_t last = word.n; /* the name after the last comma of "n1,n2" */
		while (last > 0 && word.s[last - 1] != ',')
			last--;
		name = lane_find(l, (struct slice){ word.s + last, word.n - last }) >= 0;
	}
}

static int count_sides(struct slice line)
{
	int sides = 1;
	for (size_t i = 0; i < line.n; i++)
		sides += line.s[i] == '|';
	return sides;
}

/* The sides of a cut. "*", "nodes" and "rest" stand for all that no earlier side has. */
struct sides {
	lane_set members[NODES_MAX], all;
	lane_set bridges; /* on more than one side */
	int n;
};

static int read_sides(struct sides *s, const struct lanes *l, struct slice rest, struct err *e)
{
	*s = (struct sides){ .n = count_sides(rest) };
	if (s->n > l->nodes)
		return err_set(e, "cut: there are more sides than nodes");
	bool has_wildcard = false;
	for (int i = 0; i < s->n; i++) {
		const char *bar = memchr(rest.s, '|', rest.n);
		size_t n = bar ? (size_t)(bar - rest.s) : rest.n, skip = n + (bar != NULL);
		struct slice names = line_trim((struct slice){ rest.s, n });
		struct buf text = BUF_EMPTY;
		struct fault side[2];
		buf_str(&text, "cut nobody >");
		add_commas(&text, l, names);
		int rc = fault_parse(l, buf_as_slice(&text), side, e);
		buf_done(&text);
		if (rc < 0)
			return -1;
		has_wildcard |= slice_is(names, "*") || slice_is(names, "nodes") || slice_is(names, "rest");
		s->members[i] = has_wildcard ? side->to & ~s->all : side->to;
		s->bridges |= s->members[i] & s->all;
		s->all |= side->to;
		rest = (struct slice){ rest.s + skip, rest.n - skip };
	}
	for (int i = s->n - 1; i >= 0; i--)
		if (!(s->members[i] & ~s->bridges))
			return err_set(e, "cut: side %d has no node of its own", i + 1);
	return 0;
}

/* "n1 | n2 n3 | n3 n4": a node reaches only the nodes of the sides that it is on. */
static int cut_sides(const struct sides *s, struct fault out[RUN_FAULTS_MAX], struct err *e)
{
	int n = 0;
	for (; n < s->n; n++)
		out[n] = (struct fault){ .kind = FAULT_CUT, .from = s->members[n] & ~s->bridges,
			.to = s->all & ~s->members[n] };
	for (int lane = 0; s->bridges >> lane; lane++) {
		lane_set unreached = s->bridges & lane_bit(lane) ? s->all : 0;
		for (int i = 0; i < s->n; i++)
			unreached &= s->members[i] & lane_bit(lane) ? ~s->members[i] : unreached;
		if (unreached && n == RUN_FAULTS_MAX)
			return err_set(e, "cut: too many nodes are on several sides");
		if (unreached)
			out[n++] = (struct fault){ .kind = FAULT_CUT, .from = lane_bit(lane), .to = unreached };
	}
	return n;
}

int run_fault_parse(const struct lanes *l, struct slice line, struct fault out[RUN_FAULTS_MAX], struct err *e)
{
	struct slice rest = line, word = line_take_word(&rest);
	if (run_is_live_only(word))
		return err_set(e, "%.*s works only in a demo or a live run", SLICE_ARG(word));
	if (named_partition_exists(word))
		return named_partition_cuts(l, word, rest, out, e);
	struct sides sides;
	struct err ignored;
	if (slice_is(word, "cut") && count_sides(rest) > 2)
		return read_sides(&sides, l, rest, e) != 0 ? -1 : cut_sides(&sides, out, e);
	if (slice_is(word, "cut") && read_sides(&sides, l, rest, &ignored) == 0 && sides.bridges)
		return cut_sides(&sides, out, e);
	struct buf text = BUF_EMPTY;
	add_commas(&text, l, line);
	int n = fault_parse(l, buf_as_slice(&text), out, e);
	buf_done(&text);
	return n;
}

/* --- short forms --- */

/* The nodes that follow a fault's verb. */
struct operands {
	struct buf text;
	int names;
	size_t first_end; /* of the first name in `text` */
	size_t last_blank; /* where `text` has a comma for the last blank between two names; 0: there was none */
	bool has_sides, has_commas, has_role;
	bool keeps_all;   /* "all" does not become "*", so that an error quotes what was typed */
};

static struct slice first_token(struct slice line)
{
	size_t n = 0;
	while (n < line.n && !strchr(" \t,>|*", line.s[n]))
		n++;
	return (struct slice){ line.s, n || !line.n ? n : 1 };
}

bool looks_like_node(struct slice word)
{
	return word.n > 1 && word.s[0] == 'n' && isdigit((unsigned char)word.s[1]);
}

static bool is_name(const struct lanes *l, struct slice word)
{
	return looks_like_node(word) || lane_find(l, word) >= 0 || slice_is(word, "*") || slice_is(word, "all") ||
		slice_is(word, "nodes") || slice_is(word, "rest");
}

/* Leaves in `rest` what follows the nodes. */
static int read_operands(struct operands *o, const struct roles *r, struct slice *rest, struct err *e)
{
	for (bool after_name = false, after_comma = false; rest->n;) {
		struct slice token = first_token(*rest);
		if (slice_is(token, ",")) {
			o->has_commas = true;
		} else if (slice_is(token, ">") || slice_is(token, "|")) {
			buf_printf(&o->text, " %c ", token.s[0]);
			o->has_sides = true;
			after_name = false;
		} else if (is_name(r->lanes, token) || role_exists(r, token)) {
			o->last_blank = after_name && !after_comma ? o->text.n : o->last_blank;
			o->has_role |= !is_name(r->lanes, token);
			buf_str(&o->text, after_name ? "," : "");
			if (is_name(r->lanes, token))
				buf_slice(&o->text, slice_is(token, "all") && !o->keeps_all ? SLICE("*") : token);
			else if (role_print_nodes(&o->text, r, token, e) != 0)
				return -1;
			o->first_end = o->names++ ? o->first_end : o->text.n;
			after_name = true;
		} else {
			break;
		}
		after_comma = slice_is(token, ",");
		*rest = line_trim((struct slice){ rest->s + token.n, rest->n - token.n });
	}
	return 0;
}

int fault_command_take_nodes(struct buf *out, const struct roles *r, struct slice *line, struct err *e)
{
	struct operands o = { 0 };
	int rc = read_operands(&o, r, line, e);
	*out = o.text;
	return rc;
}

/* A link fault without sides acts on all links, on the link between two nodes, or on the links of a group. */
static void add_operands(struct buf *out, const struct typed_verb *verb, struct operands *o)
{
	int kind = fault_kind_find(slice_of(verb->means));
	const char *names = buf_cstr(&o->text), *sign = fault_is_of_one_message(kind) ? ">" : "|";
	if ((kind == FAULT_MANUAL || kind == FAULT_SLOW) && !*names)
		buf_str(out, " *");
	else if (o->has_sides || !fault_is_of_links(kind) || kind == FAULT_HEAL || (kind == FAULT_CUT && !o->names))
		buf_printf(out, "%s%s", *names ? " " : "", names);
	else if (!o->names || strcmp(names, "*") == 0)
		buf_str(out, " * > *");
	else if (o->names == 2 && !o->has_commas && strcmp(verb->word, "partition") != 0)
		buf_printf(out, " %.*s %s %s", (int)o->first_end, names, sign, names + o->first_end + 1);
	else
		buf_printf(out, " %s %s %s", names, sign, kind == FAULT_CUT ? "rest" : "*");
}

/* `cut n1 n2` is a link and `cut n1,n2` a group, so a longer list with blanks could be either. Only `partition` reads
 * blanks alone as a group. */
static int check_list(const struct typed_verb *verb, struct operands *o, struct err *e)
{
	int kind = fault_kind_find(slice_of(verb->means));
	bool is_group = !o->last_blank || (!o->has_commas && strcmp(verb->word, "partition") == 0);
	if (o->has_sides || o->names < 3 || is_group || !fault_is_of_links(kind) || kind == FAULT_HEAL)
		return 0;
	const char *names = buf_cstr(&o->text), *sign = fault_is_of_one_message(kind) ? ">" : "|";
	return err_set(e, "this list could mean two things: write `%s %.*s %s %s` for two sides, or `%s %s` for one group",
		verb->word, (int)o->last_blank, names, sign, names + o->last_blank + 1, verb->word, names);
}

static bool is_full_form(const struct lanes *l, struct slice line)
{
	struct fault faults[RUN_FAULTS_MAX];
	struct err ignored;
	return run_fault_parse(l, line, faults, &ignored) > 0;
}

int fault_command_expand(struct buf *out, const struct roles *r, struct slice line, struct err *e)
{
	struct slice rest = line;
	const struct typed_verb *verb = typed_verb_find(line_take_word(&rest));
	if (!verb || is_full_form(r->lanes, line)) {
		buf_slice(out, line);
		return 0;
	}
	struct operands o = { .keeps_all = named_partition_exists(slice_of(verb->means)) };
	int rc = read_operands(&o, r, &rest, e) != 0 ? -1 : check_list(verb, &o, e);
	buf_str(out, verb->means);
	add_operands(out, verb, &o);
	if (rest.n)
		buf_printf(out, " %.*s", SLICE_ARG(rest));
	buf_done(&o.text);
	return rc;
}

int fault_command_parse(const struct roles *r, struct slice line, struct fault out[RUN_FAULTS_MAX], struct err *e)
{
	struct buf full = BUF_EMPTY;
	int n = fault_command_expand(&full, r, line, e) != 0 ? -1 : run_fault_parse(r->lanes, buf_as_slice(&full), out, e);
	buf_done(&full);
	return n;
}

bool fault_command_has_role(const struct roles *r, struct slice line)
{
	struct operands o = { 0 };
	struct err ignored;
	if (is_full_form(r->lanes, line))
		return false;
	line_take_word(&line);
	read_operands(&o, r, &line, &ignored);
	buf_done(&o.text);
	return o.has_role;
}

/* --- faults without an effect --- */

static bool is_void(const struct fault *f)
{
	if (fault_is_of_links(f->kind))
		return f->kind != FAULT_HEAL && (!f->from || !f->to || lane_set_count(f->from | f->to) < 2);
	return !f->from || (f->kind == FAULT_JUMP && !f->offset_ns);
}

bool faults_are_void(const struct lanes *l, const struct fault *f, int n, struct err *why)
{
	for (int i = 0; i < n; i++)
		if (!is_void(&f[i]))
			return false;
	const char *name = fault_kind_name(f->kind);
	const char *node = lane_name(l, f->from ? lane_set_count((f->from & -f->from) - 1) : 0);
	if (!fault_is_of_links(f->kind) && f->from)
		err_set(why, "a jump of 0 does nothing; `skew %s 0ms` corrects a clock", node);
	else if (!fault_is_of_links(f->kind))
		err_set(why, "the command names no node; write `%s %s`", name, node);
	else if (l->nodes < 2)
		err_set(why, "a link needs two different nodes, and this cluster has one");
	else if (f->kind == FAULT_CUT && lane_set_count(f->from | f->to) > 1)
		err_set(why, "no node is left for the other side; to separate nodes from each other, write `cut %s | %s`",
			lane_name(l, 0), lane_name(l, 1));
	else
		err_set(why, "a link needs two different nodes; for all links of %s, write `%s | rest`", node, node);
	return true;
}

int fault_command_check_effect(const struct roles *r, struct slice line, struct err *e)
{
	struct fault f[RUN_FAULTS_MAX] = { 0 };
	struct err unreadable;
	int n = fault_command_parse(r, line, f, &unreadable);
	if (n > 0 && fault_command_has_role(r, line))
		return f->kind != FAULT_START ? 0 :
			err_set(e, "a node that is down has no role; name it, or write `restart all`");
	if (n <= 0 || !faults_are_void(r->lanes, f, n, e))
		return 0;
	return is_full_form(r->lanes, line) ? 1 : -1;
}
