#include "arguments.h"

#include "base/file_list.h"

#define REPLAY_SELECTION "from to node type not-type around rows evidence all"

/* Each of `options` has no effect together with one of `with`, or unless there is one of `without`. */
static const struct rule {
	const char *command, *options, *with, *without;
} rules[] = {
	{ "run", "nodes image count-from latency seed sockets disk etcd", .with = "from" },
	{ "run", "timers", .with = "watch" },
	{ "run", "port", .without = "serve share" },
	{ "replay", REPLAY_SELECTION " story raw json width", .with = "again" },
	{ "replay", REPLAY_SELECTION " raw", .with = "story" },
	{ "replay", "json", .with = "raw" },
	{ "replay", "width", .with = "raw json" },
	{ "replay", "rows", .without = "around evidence steps" },
	{ "replay", "steps", .with = "story evidence raw json again" },
	{ "open", "size keys", .without = "still" },
	{ "open", "still home lesson", .with = "live test" },
	{ "open", "test", .with = "live" },
	{ "open", "plain", .with = "still" },
	{ "open", "view", .with = "plain home lesson" },
	{ "demo", "size", .without = "record" },
	{ "demo", "port bind", .without = "share" },
	{ "warp", "jobs", .without = "seeds" },
	{ "maelstrom", "nemesis-interval", .without = "nemesis" },
};

static const char *const reports = "json junit html";

const struct given_option *given_option_among(const struct given_option *given, size_t n, const char *names)
{
	for (size_t i = 0; i < n; i++)
		if (word_in(given[i].name, names))
			return &given[i];
	return NULL;
}

static bool warn(const struct rule *r, const char *name, const struct given_option *given, size_t n)
{
	const struct given_option *other = given_option_among(given, n, r->with ? r->with : r->without);
	if (!word_in(name, r->options) || (r->with ? !other : other != NULL))
		return false;
	fprintf(stderr, "dlab %s: warning: --%s has no effect %s --", r->command, name, r->with ? "with" : "without");
	for (const char *c = r->with ? other->name : r->without; *c; c++)
		fprintf(stderr, *c == ' ' ? "%cor --" : "%c", *c);
	fputc('\n', stderr);
	return true;
}

static bool is_report(const struct given_option *o)
{
	return o->value && word_in(o->name, reports);
}

static int check_reports(const struct command *c, const struct given_option *given, size_t n)
{
	for (const struct given_option *a = given; a < given + n; a++)
		for (const struct given_option *b = a + 1; is_report(a) && b < given + n; b++)
			if (is_report(b) && strcmp(a->name, b->name) != 0 && strcmp(a->value, b->value) == 0 &&
			    strcmp(a->value, "/dev/null") != 0)
				return cmd_usage(c, "--%s and --%s cannot both write to %s", a->name, b->name,
					strcmp(a->value, "-") == 0 ? "stdout" : a->value);
	return 0;
}

int option_rules_apply(const struct command *c, const struct given_option *given, size_t n)
{
	for (size_t i = 0; i < n; i++)
		for (const struct rule *r = rules; r < rules + ARRAY_LEN(rules); r++)
			if (strcmp(r->command, c->name) == 0 && warn(r, given[i].name, given, n))
				break;
	return check_reports(c, given, n);
}
