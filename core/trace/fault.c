#include "fault.h"

#include "vtime/time_units.h"
#include "event.h"
#include "proto.h"

/* --- words of the language ---
 *
 *   fault    = "heal" | node-verb set [detail] | link-verb set (">" | "|") set [what]
 *   set      = name {"," name} | "*" | "nodes" | "rest" | "nobody"
 *   detail   = ["+" | "-"] (time | percent) | "drop" | "tear" | file, by the verb
 *   what     = percent | rate | latency | late | message, by the verb
 *   message  = [type] ["number" number] ["for" time | "until" "released"], the last only and always after "hold"
 *            | "every" type, except after "redeliver"
 *   late     = [type] time ["or" number "reports" "of" name] ["shuffled"]
 *
 * "*" is every node and service (every node for a node-verb), "nodes" every node, "rest" the nodes that the
 * other side does not have. "|" stands for both directions and gives two faults. */

_Static_assert(FAULT_KIND_COUNT < 32, "a set of kinds is an unsigned int");

static const struct fault_info kinds[FAULT_KIND_COUNT + 1] = {
#define X(id, name, takes, flags, undo, title, examples) \
	{ name, title, examples, FAULT_TAKES_##takes, flags, FAULT_##undo },
	FAULT_KINDS(X)
#undef X
	{ "?", "a fault", "", FAULT_TAKES_NOTHING, 0, FAULT_NONE },
};

static const char *const loss_names[DISK_LOSS_COUNT] = { [DISK_LOSS_DROP] = "drop", [DISK_LOSS_TEAR] = "tear" };

static const char *const dist_names[DIST_COUNT] = {
#define X(name, text) [DIST_##name] = text,
	FAULT_DISTS(X)
#undef X
};

const struct fault_info *fault_info(int kind)
{
	return &kinds[kind >= 0 && kind < FAULT_KIND_COUNT ? kind : FAULT_NONE];
}

int fault_kind_find(struct slice name)
{
	int kind = 0;
	while (kind < FAULT_KIND_COUNT && !slice_is(name, kinds[kind].name))
		kind++;
	return kind;
}

const char *fault_kind_name(int kind)
{
	return fault_info(kind)->name;
}

const char *fault_dist_name(int dist)
{
	return dist >= 0 && dist < DIST_COUNT ? dist_names[dist] : "?";
}

bool fault_has(int kind, unsigned flags)
{
	return fault_info(kind)->flags & flags;
}

unsigned fault_bits(unsigned flags)
{
	unsigned bits = 0;
	for (int kind = 0; kind < FAULT_KIND_COUNT; kind++)
		bits |= fault_has(kind, flags) ? FAULT_BIT(kind) : 0;
	return bits;
}

bool fault_is_of_links(int kind) { return fault_has(kind, FAULT_LINKS); }
bool fault_is_of_clocks(int kind) { return fault_has(kind, FAULT_CLOCK); }
bool fault_is_of_disks(int kind) { return fault_has(kind, FAULT_DISK); }
bool fault_is_of_one_message(int kind) { return fault_has(kind, FAULT_ONE_MESSAGE); }
bool fault_is_of_every_message(int kind) { return fault_is_of_one_message(kind) && fault_has(kind, FAULT_LASTS); }
bool fault_is_momentary(int kind) { return !fault_has(kind, FAULT_LASTS | FAULT_PROCESS | FAULT_REPAIR); }

/* The key and the type may be written with escapes. */
static bool is_of_type(struct slice body, const char *type)
{
	char room[sizeof ((struct fault *)0)->type + 1];
	struct slice key, value;
	for (size_t pos = 0; *type && json_member_next(body, &pos, &key, &value);)
		if (slice_is(json_key(key, room, sizeof room), "type"))
			return value.n >= 2 && value.s[0] == '"' &&
				slice_is(json_key((struct slice){ value.s + 1, value.n - 2 }, room, sizeof room), type);
	return !*type;
}

bool fault_matches_message(const struct fault *f, int src, int dst, struct slice body)
{
	return src != dst && (f->from & lane_bit(src)) && (f->to & lane_bit(dst)) && is_of_type(body, f->type);
}

struct fault fault_undo(struct fault f, const struct network *base)
{
	struct fault back = { .kind = (uint8_t)fault_info(f.kind)->undo, .from = f.from, .to = f.to };
	switch (back.kind) {
	case FAULT_LOSS: back.p_million = base->loss_million; break;
	case FAULT_DUPLICATE: back.p_million = base->dup_million; break;
	case FAULT_REORDER: back.p_million = base->reorder_million; break;
	case FAULT_RATE: back.rate_bps = base->rate_bps; break;
	case FAULT_LATENCY: back.mean_ns = base->mean_ns, back.jitter_ns = base->jitter_ns, back.dist = base->dist; break;
	case FAULT_LATE:
	case FAULT_RELEASE: /* these name the same messages */
		f.kind = back.kind;
		f.mean_ns = 0;
		return f;
	default: break;
	}
	return back;
}

bool fault_values_equal(const struct fault *a, const struct fault *b)
{
	return a->p_million == b->p_million && a->mean_ns == b->mean_ns && a->jitter_ns == b->jitter_ns &&
		a->dist == b->dist && a->rate_bps == b->rate_bps && a->offset_ns == b->offset_ns &&
		a->drift_ppm == b->drift_ppm && a->number == b->number;
}

bool fault_restores(const struct fault *f, const struct network *base)
{
	struct fault back = fault_undo(*f, base);
	bool is_setting = back.kind == f->kind || fault_is_of_clocks(f->kind);
	return fault_has(f->kind, FAULT_REPAIR) || (is_setting && fault_values_equal(f, &back));
}

void fault_change_clock(const struct fault *f, int64_t now_ns, struct local_clock *c)
{
	const int64_t step_max = INT64_C(10) * 365 * 24 * 3600 * NS_PER_S; /* jumps add up; the date must stay valid */
	c->ahead_ns = local_clock_monotonic(c, now_ns) - now_ns;
	c->since_ns = now_ns;
	if (f->kind == FAULT_DRIFT)
		c->drift_ppm = f->drift_ppm;
	else
		c->step_ns = f->offset_ns + (f->kind == FAULT_JUMP ? c->step_ns : -c->ahead_ns);
	c->step_ns = c->step_ns > step_max ? step_max : c->step_ns < -step_max ? -step_max : c->step_ns;
}

static lane_set everyone(const struct lanes *l)
{
	return lanes_all_nodes(l) | ((lane_bit(SERVICES) - 1) << l->nodes);
}

/* --- quantities: exact decimals with a unit --- */

struct quantity {
	const char *what, *example;
	int64_t max;
	const char *limit, *unit_names; /* for errors */
	const struct unit *units;       /* the largest first; printing takes the largest that divides */
};

static const struct unit percent_units[] = { { "%", 10000 }, { 0 } };
static const struct unit rate_units[] = { { "MB/s", 1000000 }, { "kB/s", 1000 }, { "B/s", 1 }, { 0 } };

static const struct quantity duration = {
	"a duration", "80ms", INT64_C(24) * 3600 * NS_PER_S, "24h", TIME_UNIT_NAMES, time_units
};
static const struct quantity message_cost = {
	"the cost of a message", "0.25ms", 10 * NS_PER_S, "10s", TIME_UNIT_NAMES, time_units
};
static const struct quantity percent = { "a percentage", "30%", 1000000, "100%", "%", percent_units };
static const struct quantity drift_rate = { "a percentage up to 50", "+10%", DRIFT_MAX_PPM, "50%", "%", percent_units };
static const struct quantity byte_rate = {
	"a rate", "100kB/s", INT64_C(1000000000000), "1000000MB/s", "MB/s, kB/s or B/s", rate_units
};

static void duration_print(struct buf *b, int64_t ns)
{
	const struct unit *u = time_units;
	int64_t largest = ns ? NS_PER_S : NS_PER_MS; /* earlier releases read neither minutes nor hours */
	while (u->scale > largest || ns % u->scale != 0)
		u++;
	buf_int(b, ns / u->scale);
	buf_str(b, u->name);
}

static void percent_print(struct buf *b, uint32_t p_million)
{
	buf_int(b, p_million / 10000);
	uint32_t rest = p_million % 10000;
	if (rest) {
		char digits[5] = { 0 };
		for (int i = 3; i >= 0; i--, rest /= 10)
			digits[i] = (char)('0' + rest % 10);
		for (size_t n = 4; digits[n - 1] == '0'; n--)
			digits[n - 1] = '\0';
		buf_char(b, '.');
		buf_str(b, digits);
	}
	buf_char(b, '%');
}

static void rate_print(struct buf *b, int64_t bps)
{
	if (bps == 0) {
		buf_str(b, "unlimited");
		return;
	}
	const struct unit *u = rate_units;
	while (bps % u->scale != 0)
		u++;
	buf_int(b, bps / u->scale);
	buf_str(b, u->name);
}

/* --- printing --- */

static void set_print(struct buf *b, const struct lanes *l, lane_set set, lane_set star)
{
	const char *word = set == star ? "*" : set == lanes_all_nodes(l) ? "nodes" : set == 0 ? "nobody" : NULL;
	if (word) {
		buf_str(b, word);
		return;
	}
	bool first = true;
	for (int i = 0; i < l->nodes + SERVICES; i++) {
		if (!(set & lane_bit(i)))
			continue;
		if (!first)
			buf_char(b, ',');
		first = false;
		buf_str(b, lane_name(l, i));
	}
}

static void latency_print(struct buf *b, const struct fault *f)
{
	buf_str(b, " mean ");
	duration_print(b, f->mean_ns);
	if (f->jitter_ns) {
		buf_str(b, " jitter ");
		duration_print(b, f->jitter_ns);
	}
	buf_char(b, ' ');
	buf_str(b, fault_dist_name(f->dist));
}

static void late_print(struct buf *b, const struct lanes *l, const struct fault *f)
{
	buf_printf(b, " %s%s", f->type, *f->type ? " " : "");
	duration_print(b, f->mean_ns);
	if (f->reports)
		buf_printf(b, " or %d report%s of %s", f->reports, f->reports > 1 ? "s" : "", lane_name(l, f->reporter));
	if (f->shuffled)
		buf_str(b, " shuffled");
}

static void message_print(struct buf *b, const struct fault *f)
{
	if (*f->type)
		buf_printf(b, " %s%s", fault_is_of_every_message(f->kind) ? "every " : "", f->type);
	if (f->number)
		buf_printf(b, " number %lu", (unsigned long)f->number);
	if (f->kind != FAULT_HOLD)
		return;
	buf_str(b, f->mean_ns ? " for " : " until released");
	if (f->mean_ns)
		duration_print(b, f->mean_ns);
}

static void writes_print(struct buf *b, const struct fault *f)
{
	if (f->number == 0)
		buf_str(b, " off");
	else if (f->number > 1)
		buf_printf(b, " %lu", (unsigned long)f->number);
	buf_str(b, f->mute ? " mute" : "");
}

static void cost_print(struct buf *b, const struct fault *f)
{
	buf_str(b, f->mean_ns ? " " : " off");
	if (f->mean_ns)
		duration_print(b, f->mean_ns);
}

/* Writes the sign, and returns the size. */
static int64_t sign_print(struct buf *b, int64_t amount)
{
	buf_str(b, amount < 0 ? " -" : amount > 0 ? " +" : " ");
	return amount < 0 ? -amount : amount;
}

static void value_print(struct buf *b, const struct lanes *l, const struct fault *f)
{
	switch (fault_info(f->kind)->takes) {
	case FAULT_TAKES_NOTHING: break;
	case FAULT_TAKES_PERCENT: buf_char(b, ' '); percent_print(b, f->p_million); break;
	case FAULT_TAKES_LATENCY: latency_print(b, f); break;
	case FAULT_TAKES_RATE: buf_char(b, ' '); rate_print(b, f->rate_bps); break;
	case FAULT_TAKES_DEADLINE: late_print(b, l, f); break;
	case FAULT_TAKES_MESSAGE: message_print(b, f); break;
	case FAULT_TAKES_OFFSET: duration_print(b, sign_print(b, f->offset_ns)); break;
	case FAULT_TAKES_DRIFT: percent_print(b, (uint32_t)sign_print(b, f->drift_ppm)); break;
	case FAULT_TAKES_DAMAGE: buf_printf(b, "%s%s", f->loss ? " " : "", f->loss ? loss_names[f->loss] : ""); break;
	case FAULT_TAKES_SWITCH: buf_str(b, f->number ? "" : " off"); break;
	case FAULT_TAKES_TIMER:
	case FAULT_TAKES_FILE: buf_printf(b, "%s%s", *f->type ? " " : "", f->type); break;
	case FAULT_TAKES_COST: cost_print(b, f); break;
	case FAULT_TAKES_WRITES: writes_print(b, f); break;
	case FAULT_TAKES_SILENCE: buf_str(b, f->silent ? " silently" : ""); break;
	}
}

void fault_print(struct buf *b, const struct lanes *l, const struct fault *f)
{
	buf_str(b, fault_kind_name(f->kind));
	if (f->kind == FAULT_HEAL || f->kind >= FAULT_KIND_COUNT)
		return;
	buf_char(b, ' ');
	if (fault_is_of_links(f->kind)) {
		set_print(b, l, f->from, everyone(l));
		buf_str(b, " > ");
		set_print(b, l, f->to, everyone(l));
	} else if (l->nodes == 1 && f->from == lane_bit(0)) {
		buf_str(b, lane_name(l, 0));
	} else {
		set_print(b, l, f->from, lanes_all_nodes(l));
	}
	value_print(b, l, f);
}

/* --- reading --- */

struct reader {
	const struct lanes *lanes;
	const char *at, *end;
	struct slice word; /* the present one; empty at the end */
	const char *verb;
	struct err *err;
};

/* What a person typed, for an error: not more than fits. */
#define WORD_ARG(w) (int)((w).n < 40 ? (w).n : 40), (w).s

static bool is_space(char c)
{
	return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

static bool is_mark(char c)
{
	return c == ',' || c == '>' || c == '|' || c == '*';
}

static void advance(struct reader *r)
{
	while (r->at < r->end && is_space(*r->at))
		r->at++;
	const char *start = r->at;
	if (r->at < r->end && is_mark(*r->at))
		r->at++;
	else
		while (r->at < r->end && !is_space(*r->at) && !is_mark(*r->at))
			r->at++;
	r->word = (struct slice){ start, (size_t)(r->at - start) };
}

static bool at_end(const struct reader *r)
{
	return r->word.n == 0;
}

static bool take(struct reader *r, const char *word)
{
	if (!slice_is(r->word, word))
		return false;
	advance(r);
	return true;
}

static int name_error(struct reader *r)
{
	const struct lanes *l = r->lanes;
	if (lane_is_client(l, lane_find(l, r->word)))
		return err_set(r->err, "%.*s is a client; faults act on nodes and services only", WORD_ARG(r->word));
	return err_set(r->err, "%.*s is not a node of this cluster (%s)", WORD_ARG(r->word), lanes_node_list(l).s);
}

/* Names with commas between them. */
static int names_read(struct reader *r, bool services, lane_set *out)
{
	*out = 0;
	do {
		if (at_end(r))
			return err_set(r->err, "%s: a name is missing, for example %s", r->verb, lane_name(r->lanes, 0));
		int lane = lane_find(r->lanes, r->word);
		if (lane_is_service(r->lanes, lane) && !services)
			return err_set(r->err, "%s is a service; %s acts on nodes only", lane_name(r->lanes, lane), r->verb);
		if (!lane_is_node(r->lanes, lane) && !lane_is_service(r->lanes, lane))
			return name_error(r);
		*out |= lane_bit(lane);
		advance(r);
	} while (take(r, ","));
	return 0;
}

static int set_read(struct reader *r, bool links, lane_set *out, bool *rest)
{
	*rest = false;
	*out = 0;
	if (take(r, "*"))
		*out = links ? everyone(r->lanes) : lanes_all_nodes(r->lanes);
	else if (take(r, "nodes"))
		*out = lanes_all_nodes(r->lanes);
	else if (links && take(r, "rest"))
		*rest = true;
	else if (!take(r, "nobody"))
		return names_read(r, links, out);
	return 0;
}

static int link_read(struct reader *r, struct fault *f, bool *both)
{
	bool from_rest, to_rest;
	if (set_read(r, true, &f->from, &from_rest) < 0)
		return -1;
	*both = slice_is(r->word, "|");
	if (!take(r, "|") && !take(r, ">"))
		return err_set(r->err, "%s needs two sides: \"%s n1 > n2\" for one way, \"%s n1 | n2\" for both", r->verb,
		               r->verb, r->verb);
	if (set_read(r, true, &f->to, &to_rest) < 0)
		return -1;
	if (from_rest && to_rest)
		return err_set(r->err, "%s: only one side can be \"rest\"", r->verb);
	if (from_rest)
		f->from = lanes_all_nodes(r->lanes) & ~f->to;
	if (to_rest)
		f->to = lanes_all_nodes(r->lanes) & ~f->from;
	return 0;
}

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

/* Length of a decimal number at the beginning of a word. */
static size_t number_len(struct slice w)
{
	size_t n = 0;
	while (n < w.n && is_digit(w.s[n]))
		n++;
	if (n > 0 && n + 1 < w.n && w.s[n] == '.' && is_digit(w.s[n + 1]))
		for (n++; n < w.n && is_digit(w.s[n]);)
			n++;
	return n;
}

/* The decimal number in units of scale. 0, or 1 when it passes max, 2 when it has too many decimals. */
static int number_scale(struct slice number, int64_t scale, int64_t max, int64_t *out)
{
	int64_t v = 0;
	size_t i = 0;
	for (; i < number.n && number.s[i] != '.'; i++) {
		v = v * 10 + (number.s[i] - '0');
		if (v > max / scale)
			return 1;
	}
	v *= scale;
	for (i++; i < number.n; i++) {
		scale = scale % 10 ? 0 : scale / 10;
		if (scale == 0 && number.s[i] != '0')
			return 2;
		v += scale * (number.s[i] - '0');
	}
	*out = v;
	return v > max;
}

static int quantity_read(struct reader *r, const struct quantity *q, int64_t *out)
{
	if (at_end(r))
		return err_set(r->err, "%s needs %s at the end, for example %s", r->verb, q->what, q->example);
	struct slice word = r->word;
	struct slice number = { word.s, number_len(word) };
	if (number.n == 0)
		return err_set(r->err, "%s: \"%.*s\" is not %s, for example %s", r->verb, WORD_ARG(word), q->what, q->example);
	struct slice name = { word.s + number.n, word.n - number.n };
	advance(r);
	if (name.n == 0) { /* "30 %" */
		name = r->word;
		advance(r);
	}
	int64_t scale = unit_scale(q->units, name);
	if (!scale && number.n < word.n)
		return err_set(r->err, "%s: \"%.*s\" is not a unit here; use %s", r->verb, WORD_ARG(name), q->unit_names);
	if (!scale)
		return err_set(r->err, "%s: %.*s needs a unit, for example %s", r->verb, WORD_ARG(number), q->example);
	int wrong = number_scale(number, scale, q->max, out);
	if (wrong == 1)
		return err_set(r->err, "%s: %.*s%.*s is too large; the limit is %s", r->verb, WORD_ARG(number), WORD_ARG(name),
			q->limit);
	return wrong ? err_set(r->err, "%s: %.*s%.*s is too precise", r->verb, WORD_ARG(number), WORD_ARG(name)) : 0;
}

static int percent_read(struct reader *r, struct fault *f)
{
	int64_t v;
	if (quantity_read(r, &percent, &v) < 0)
		return -1;
	f->p_million = (uint32_t)v;
	return 0;
}

static int rate_read(struct reader *r, struct fault *f)
{
	return take(r, "unlimited") ? 0 : quantity_read(r, &byte_rate, &f->rate_bps);
}

static int dist_find(struct slice word)
{
	for (int i = 0; i < DIST_COUNT; i++)
		if (slice_is(word, dist_names[i]))
			return i;
	return -1;
}

/* "mean 80ms jitter 10ms normal", or short "80ms 10ms". Without a name of a distribution: uniform when there
 * is jitter, else constant. */
static int latency_read(struct reader *r, struct fault *f)
{
	bool mean = false, jitter = false;
	int dist = -1;
	do {
		if (dist < 0 && (dist = dist_find(r->word)) >= 0) {
			advance(r);
			continue;
		}
		bool second = take(r, "jitter") || (!take(r, "mean") && mean && !jitter);
		bool *done = second ? &jitter : &mean;
		if (*done)
			return err_set(r->err, "latency: unexpected extra argument \"%.*s\"", WORD_ARG(r->word));
		if (quantity_read(r, &duration, second ? &f->jitter_ns : &f->mean_ns) < 0)
			return -1;
		*done = true;
	} while (!at_end(r));
	if (!mean)
		return err_set(r->err, "latency needs a mean, for example \"latency n1 > n2 mean 80ms\"");
	f->dist = (uint8_t)(dist >= 0 ? dist : jitter ? DIST_UNIFORM : DIST_CONSTANT);
	return 0;
}

/* "2 reports of n1" */
static int reports_read(struct reader *r, struct fault *f)
{
	int64_t n;
	if (!slice_int(r->word, &n) || n < 1 || n > UINT16_MAX)
		return err_set(r->err, "late: expected a number after \"or\", for example \"or 2 reports of n1\"");
	f->reports = (uint16_t)n;
	advance(r);
	if ((!take(r, "reports") && !take(r, "report")) || !take(r, "of"))
		return err_set(r->err, "late: name the reporting node, for example \"or 2 reports of n1\"");
	int lane = lane_find(r->lanes, r->word);
	if (!lane_is_node(r->lanes, lane))
		return at_end(r) ? err_set(r->err, "late: name the reporting node, for example \"or 2 reports of n1\"")
			: name_error(r);
	f->reporter = (int16_t)lane;
	advance(r);
	return 0;
}

static int type_read(struct reader *r, struct fault *f)
{
	if (at_end(r) || is_digit(r->word.s[0]) || is_mark(r->word.s[0]))
		return 0;
	if (r->word.n >= sizeof f->type)
		return err_set(r->err, "%s: a message type can have at most %d characters", r->verb, FAULT_TYPE_MAX - 1);
	memcpy(f->type, r->word.s, r->word.n);
	advance(r);
	return 0;
}

static int late_read(struct reader *r, struct fault *f)
{
	if (type_read(r, f) < 0 || quantity_read(r, &duration, &f->mean_ns) < 0 || (take(r, "or") && reports_read(r, f) < 0))
		return -1;
	f->shuffled = take(r, "shuffled");
	return 0;
}

static bool is_message_keyword(struct slice word)
{
	return slice_is(word, "number") || slice_is(word, "for") || slice_is(word, "until");
}

bool fault_set_type(struct fault *f, struct slice type)
{
	if (type.n == 0 || type.n >= sizeof f->type || is_digit(type.s[0]) || is_message_keyword(type))
		return false;
	for (size_t i = 0; i < type.n; i++)
		if (type.s[i] <= ' ' || type.s[i] > '~' || is_mark(type.s[i]))
			return false;
	memcpy(f->type, type.s, type.n);
	f->type[type.n] = '\0';
	return true;
}

void fault_timer_word(char word[FAULT_TYPE_MAX], struct slice name)
{
	size_t n = name.n < FAULT_TYPE_MAX ? name.n : FAULT_TYPE_MAX - 1;
	for (size_t i = 0; i < n; i++) {
		word[i] = name.s[i];
		if (word[i] <= ' ' || word[i] > '~' || is_mark(word[i]) || strchr("#\\\"'", word[i]))
			word[i] = '_';
	}
	word[n] = '\0';
}

static int number_read(struct reader *r, struct fault *f)
{
	int64_t n;
	if (!slice_int(r->word, &n) || n < 1 || n > UINT32_MAX)
		return err_set(r->err, "%s: \"number\" counts messages from 1, for example \"number 3\"", r->verb);
	f->number = (uint32_t)n;
	advance(r);
	return 0;
}

static int hold_time_read(struct reader *r, struct fault *f)
{
	bool timed = take(r, "for");
	if (!timed && take(r, "until") && take(r, "released"))
		return 0;
	if (timed && quantity_read(r, &duration, &f->mean_ns) < 0)
		return -1;
	return f->mean_ns > 0 ? 0 : err_set(r->err, "hold: say how long, for example \"for 300ms\" or \"until released\"");
}

/* Unless a type follows it, "every" is itself the type. */
static bool take_every(struct reader *r)
{
	struct reader ahead = *r;
	return take(&ahead, "every") && fault_set_type(&(struct fault){ 0 }, ahead.word) && take(r, "every");
}

static int every_read(struct reader *r, struct fault *f)
{
	f->kind = f->kind == FAULT_LOSE ? FAULT_LOSE_EVERY : FAULT_HOLD_EVERY;
	fault_set_type(f, r->word);
	advance(r);
	if (!is_message_keyword(r->word))
		return 0;
	return err_set(r->err, "%s: \"every %s\" lasts until `heal` or `release`, so it takes no \"%.*s\"", r->verb,
		f->type, WORD_ARG(r->word));
}

static int message_read(struct reader *r, struct fault *f)
{
	if ((f->kind == FAULT_LOSE || f->kind == FAULT_HOLD) && take_every(r))
		return every_read(r, f);
	if (f->kind == FAULT_RELEASE || f->kind == FAULT_DELIVER)
		take_every(r); /* they act on all messages of the type anyway */
	if ((!is_message_keyword(r->word) && type_read(r, f) < 0) || (take(r, "number") && number_read(r, f) < 0))
		return -1;
	return f->kind == FAULT_HOLD ? hold_time_read(r, f) : 0;
}

static int signed_read(struct reader *r, const struct quantity *q, int64_t *out)
{
	bool has_sign = r->word.n > 1 && (r->word.s[0] == '+' || r->word.s[0] == '-');
	bool negative = has_sign && r->word.s[0] == '-';
	if (has_sign)
		r->word = (struct slice){ r->word.s + 1, r->word.n - 1 };
	if (quantity_read(r, q, out) < 0)
		return -1;
	*out = negative ? -*out : *out;
	return 0;
}

static int drift_read(struct reader *r, struct fault *f)
{
	int64_t ppm = 0;
	if (signed_read(r, &drift_rate, &ppm) < 0)
		return -1;
	f->drift_ppm = (int32_t)ppm;
	return 0;
}

static int loss_read(struct reader *r, struct fault *f)
{
	for (int i = DISK_LOSS_DROP; i < DISK_LOSS_COUNT && !f->loss; i++)
		if (take(r, loss_names[i]))
			f->loss = (uint8_t)i;
	if (f->loss || at_end(r))
		return 0;
	return err_set(r->err, "powerloss: expected \"drop\" or \"tear\", not \"%.*s\"", WORD_ARG(r->word));
}

static int word_read(struct reader *r, struct fault *f, const char *what)
{
	if (at_end(r) || is_mark(r->word.s[0]))
		return 0;
	if (r->word.n >= sizeof f->type)
		return err_set(r->err, "%s: %s can have at most %d characters", r->verb, what, FAULT_TYPE_MAX - 1);
	memcpy(f->type, r->word.s, r->word.n);
	advance(r);
	return 0;
}

static int writes_read(struct reader *r, struct fault *f)
{
	int64_t n = 1;
	if (take(r, "off"))
		return 0;
	if (slice_int(r->word, &n))
		advance(r);
	if (n < 1 || n > UINT32_MAX)
		return err_set(r->err, "%s counts writes from 1; \"off\" cancels it", r->verb);
	f->number = (uint32_t)n;
	f->mute = take(r, "mute");
	return 0;
}

static int cost_read(struct reader *r, struct fault *f)
{
	if (take(r, "off"))
		return 0;
	if (quantity_read(r, &message_cost, &f->mean_ns) < 0)
		return -1;
	if (f->mean_ns > 0 && f->mean_ns < NS_PER_US)
		return err_set(r->err, "slow: a message must cost at least 1us");
	return 0;
}

static int value_read(struct reader *r, struct fault *f)
{
	switch (fault_info(f->kind)->takes) {
	case FAULT_TAKES_NOTHING: break;
	case FAULT_TAKES_PERCENT: return percent_read(r, f);
	case FAULT_TAKES_LATENCY: return latency_read(r, f);
	case FAULT_TAKES_RATE: return rate_read(r, f);
	case FAULT_TAKES_DEADLINE: return late_read(r, f);
	case FAULT_TAKES_MESSAGE: return message_read(r, f);
	case FAULT_TAKES_OFFSET: return signed_read(r, &duration, &f->offset_ns);
	case FAULT_TAKES_DRIFT: return drift_read(r, f);
	case FAULT_TAKES_DAMAGE: return loss_read(r, f);
	case FAULT_TAKES_FILE: return word_read(r, f, "a file name");
	case FAULT_TAKES_TIMER: return word_read(r, f, "a timer's name");
	case FAULT_TAKES_SWITCH: f->number = take(r, "on") || !take(r, "off"); break;
	case FAULT_TAKES_COST: return cost_read(r, f);
	case FAULT_TAKES_WRITES: return writes_read(r, f);
	case FAULT_TAKES_SILENCE: f->silent = take(r, "silently"); break;
	}
	return 0;
}

static int kind_read(struct reader *r)
{
	for (int i = 0; i < FAULT_KIND_COUNT; i++)
		if (take(r, kinds[i].name))
			return i;
	if (at_end(r))
		return err_set(r->err, "expected a fault, for example \"cut n1 > n2\" or \"loss * > * 30%%\"");
	return err_set(r->err, "\"%.*s\" is not a fault; `dlab guide faults` lists them", WORD_ARG(r->word));
}

static int what_read(struct reader *r, struct fault *f, bool *both)
{
	bool rest;
	if (f->kind == FAULT_HEAL)
		return 0;
	int rc = fault_is_of_links(f->kind) ? link_read(r, f, both) : set_read(r, false, &f->from, &rest);
	return rc < 0 ? -1 : value_read(r, f);
}

int fault_parse(const struct lanes *l, struct slice text, struct fault out[2], struct err *err)
{
	if (text.n == 0) /* a NULL slice has no end to count to */
		text.s = "";
	struct reader r = { .lanes = l, .at = text.s, .end = text.s + text.n, .err = err };
	advance(&r);
	int kind = kind_read(&r);
	if (kind < 0)
		return -1;
	r.verb = kinds[kind].name;
	struct fault f = { .kind = (uint8_t)kind };
	bool both = false;
	if (what_read(&r, &f, &both) < 0)
		return -1;
	if (!at_end(&r))
		return err_set(err, "%s: unexpected \"%.*s\"", r.verb, WORD_ARG(r.word));
	out[0] = f;
	if (!both)
		return 1;
	out[1] = f;
	out[1].from = f.to;
	out[1].to = f.from;
	return 2;
}

int event_faults(const struct lanes *l, const struct event *e, struct fault out[2])
{
	struct err ignored; /* a run file may say anything */
	int n = e->kind == EVENT_FAULT ? fault_parse(l, e->text, out, &ignored) : 0;
	return n < 0 ? 0 : n;
}

/* --- partitions --- */

static void shuffle(struct rng *rng, int *order, int n)
{
	for (int i = 0; i < n; i++)
		order[i] = i;
	for (int i = n - 1; i > 0; i--) {
		int j = (int)rng_below(rng, (uint64_t)i + 1);
		int t = order[i];
		order[i] = order[j];
		order[j] = t;
	}
}

static lane_set set_of(const int *order, int n)
{
	lane_set set = 0;
	for (int i = 0; i < n; i++)
		set |= lane_bit(order[i]);
	return set;
}

void partition_split(struct partition *p, const struct lanes *l, lane_set part)
{
	lane_set all = lanes_all_nodes(l);
	*p = (struct partition){ 0 };
	for (int b = 0; b < l->nodes; b++)
		p->drop[b] = part & lane_bit(b) ? all & ~part : all & part;
}

lane_set partition_halves(struct partition *p, const struct lanes *l, struct rng *rng)
{
	int order[NODES_MAX];
	shuffle(rng, order, l->nodes);
	lane_set smaller = set_of(order, l->nodes / 2);
	partition_split(p, l, smaller);
	return smaller;
}

lane_set partition_isolate(struct partition *p, const struct lanes *l, int node)
{
	assert(lane_is_node(l, node));
	partition_split(p, l, lane_bit(node));
	return lane_bit(node);
}

int partition_bridge(struct partition *p, const struct lanes *l, struct rng *rng)
{
	int order[NODES_MAX];
	shuffle(rng, order, l->nodes);
	int bridge = order[0];
	lane_set a = set_of(order + 1, (l->nodes - 1) / 2);
	lane_set b = lanes_all_nodes(l) & ~a & ~lane_bit(bridge);
	*p = (struct partition){ 0 };
	for (int i = 0; i < l->nodes; i++)
		if (i != bridge)
			p->drop[i] = a & lane_bit(i) ? b : a;
	return bridge;
}

/* The nodes stand in a ring; each hears the window of a bare majority in whose middle it stands. Windows of a
 * ring that do not go all around differ, so from 3 nodes on no two nodes hear the same majority. */
void partition_majorities_ring(struct partition *p, const struct lanes *l, struct rng *rng)
{
	int n = l->nodes, majority = n / 2 + 1;
	int order[NODES_MAX];
	shuffle(rng, order, n);
	*p = (struct partition){ 0 };
	for (int i = 0; i < n; i++) {
		lane_set heard = 0;
		for (int k = 0; k < majority; k++)
			heard |= lane_bit(order[(i + k) % n]);
		p->drop[order[(i + majority / 2) % n]] = lanes_all_nodes(l) & ~heard;
	}
}

void partition_one_way(struct partition *p, const struct lanes *l, lane_set part)
{
	*p = (struct partition){ 0 };
	for (int b = 0; b < l->nodes; b++)
		if (!(part & lane_bit(b)))
			p->drop[b] = lanes_all_nodes(l) & part;
}

void partition_star(struct partition *p, const struct lanes *l, int hub, lane_set spokes)
{
	assert(lane_is_node(l, hub));
	lane_set all = lanes_all_nodes(l);
	*p = (struct partition){ 0 };
	for (int b = 0; b < l->nodes; b++)
		p->drop[b] = all & ~lane_bit(b) & ~(b == hub ? spokes : spokes & lane_bit(b) ? lane_bit(hub) : 0);
}
