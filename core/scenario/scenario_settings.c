#include "scenario_parts.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "node_settings.h"
#include "scenario_syntax.h"

enum { NAME_MAX_BYTES = 40, TITLE_MAX_BYTES = 200, STORY_MAX_BYTES = 4000, LATENCY_MAX_MS = 600000, LAST = 1000000 };

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789-"

static const char *const keys[SETTINGS] = {
	[SETTING_SCENARIO] = "scenario", [SETTING_TITLE] = "title", [SETTING_SUMMARY] = "summary", [SETTING_LAB] = "lab",
	[SETTING_NODES] = "nodes", [SETTING_NODE] = "node", [SETTING_COMMAND] = "command", [SETTING_FOLDER] = "folder",
	[SETTING_SOCKETS] = "sockets", [SETTING_FIRST] = "first", [SETTING_LATENCY] = "latency", [SETTING_SEED] = "seed",
	[SETTING_SPEED] = "speed", [SETTING_ORDER] = "order", [SETTING_NAME] = "name", [SETTING_POINTS] = "points",
	[SETTING_CLIENTS] = "clients", [SETTING_RATE] = "rate", [SETTING_DURATION] = "duration", [SETTING_RUNS] = "runs",
	[SETTING_DISK] = "disk", [SETTING_SET] = "set", [SETTING_FROM] = "from", [SETTING_AT] = "at",
	[SETTING_CORRECT] = "correct", [SETTING_TWIN] = "twin", [SETTING_SANDBOX] = "sandbox", [SETTING_RULE] = "rule",
	[SETTING_STORY] = "story", [SETTING_CODE] = "code",
};

int setting_find(struct slice key)
{
	for (int i = 0; i < SETTINGS; i++)
		if (key.n == strlen(keys[i]) && strncasecmp(key.s, keys[i], key.n) == 0)
			return i;
	return -1;
}

/* "exam/Leader Crash.scenario" becomes "leader-crash". The name appears in file names and commands. */
static const char *name_from_path(struct arena *a, const char *path)
{
	const char *slash = strrchr(path, '/'), *file = slash ? slash + 1 : path, *dot = strrchr(file, '.');
	char *name = arena_zero(a, NAME_MAX_BYTES + 1);
	size_t n = 0;
	for (const char *at = file; *at && at != dot && n < NAME_MAX_BYTES; at++) {
		char c = (char)tolower((unsigned char)*at);
		if (c != '-' && strchr(NAME_CHARACTERS, c))
			name[n++] = c;
		else if (n && name[n - 1] != '-')
			name[n++] = '-';
	}
	if (n && name[n - 1] == '-')
		name[--n] = '\0';
	return n ? name : "scenario";
}

void settings_default(struct scenario *s)
{
	s->name = s->title = name_from_path(&s->arena, s->path);
	s->summary = "";
	s->nodes = 3;
	s->first = s->seed = s->runs = 1;
	s->latency_ms = -1;
	s->speed = 0.2;
	s->order = LAST;
	s->points = 10;
}

static int parse_number(struct slice value, int64_t least, int64_t most, int64_t *out, struct err *e)
{
	if (slice_int(value, out) && *out >= least && *out <= most)
		return 0;
	return err_set(e, "expected a whole number from %lld to %lld, but found \"%.*s\"", (long long)least,
		(long long)most, QUOTED(value));
}

static int parse_time(struct slice value, int64_t least_ms, int64_t most_ms, int64_t *out, struct err *e)
{
	if (syntax_duration(value, out, e) != 0)
		return -1;
	return *out >= least_ms && *out <= most_ms ? 0 :
		err_set(e, "expected a time from %lldms to %llds", (long long)least_ms, (long long)most_ms / 1000);
}

static int parse_version(struct slice value, struct err *e)
{
	int64_t version;
	if (!slice_int(value, &version) || version < 1)
		return err_set(e, "expected the format version, %d, but found \"%.*s\"", SCENARIO_FORMAT, QUOTED(value));
	return version <= SCENARIO_FORMAT ? 0 : err_set(e, "the file has format version %lld, but this dlab reads only "
		"versions up to %d; upgrade dlab", (long long)version, SCENARIO_FORMAT);
}

static int parse_name(const char *text, const char **out, struct err *e)
{
	*out = text;
	if (*text != '-' && !text[strspn(text, NAME_CHARACTERS)] && strlen(text) <= NAME_MAX_BYTES)
		return 0;
	return err_set(e, "expected up to %d lowercase letters, digits and hyphens, but found \"%.40s\"", NAME_MAX_BYTES,
		text);
}

static int parse_title(const char *text, const char **out, struct err *e)
{
	*out = text;
	return strlen(text) <= TITLE_MAX_BYTES ? 0 : err_set(e, "the text is longer than %d bytes", TITLE_MAX_BYTES);
}

static int parse_yes_no(struct slice value, bool *out, struct err *e)
{
	*out = slice_is(value, "yes");
	return *out || slice_is(value, "no") ? 0 : err_set(e, "expected yes or no");
}

static int parse_speed(const char *text, double *out, struct err *e)
{
	char *end;
	*out = strtod(text, &end);
	return !*end && *out >= 0.001 && *out <= 1000 ? 0 :
		err_set(e, "expected a number from 0.001 to 1000, but found \"%.40s\"", text);
}

static int parse_node_settings(const char *text, const char **out, struct err *e)
{
	json_t *config = json_object();
	int rc = node_settings_parse(config, slice_of(text), e);
	json_decref(config);
	*out = text;
	return rc;
}

static int add_to_story(struct scenario *s, const char *text, struct err *e)
{
	s->story = s->story ? arena_printf(&s->arena, "%s\n%s", s->story, text) : text;
	return strlen(s->story) <= STORY_MAX_BYTES ? 0 : err_set(e, "the text is longer than %d bytes", STORY_MAX_BYTES);
}

static int parse_value(struct scenario *s, enum scenario_setting setting, struct slice value, struct err *e)
{
	const char *text = arena_copy(&s->arena, value).s;
	switch (setting) {
	case SETTING_SCENARIO: return parse_version(value, e);
	case SETTING_TITLE: return parse_title(text, &s->title, e);
	case SETTING_SUMMARY: return parse_title(text, &s->summary, e);
	case SETTING_LAB: return parse_name(text, &s->lab, e);
	case SETTING_NAME: return parse_name(text, &s->name, e);
	case SETTING_NODE: s->node = text; return 0;
	case SETTING_CORRECT: s->correct = text; return 0;
	case SETTING_TWIN: s->twin = text; return 0;
	case SETTING_SANDBOX: return parse_yes_no(value, &s->sandbox, e);
	case SETTING_RULE: return parse_title(text, &s->rule, e);
	case SETTING_STORY: return add_to_story(s, text, e);
	case SETTING_CODE: s->code.title = text; return 0;
	case SETTING_FOLDER: s->folder = text; return 0;
	case SETTING_SET: return parse_node_settings(text, &s->set, e);
	case SETTING_FROM: s->from = text; return 0;
	case SETTING_AT: return syntax_duration_ns(value, &s->at_ns, e);
	case SETTING_COMMAND: s->command = syntax_words(&s->arena, value, e); return s->command ? 0 : -1;
	case SETTING_SOCKETS: return parse_yes_no(value, &s->sockets, e);
	case SETTING_DISK: return parse_yes_no(value, &s->disk, e);
	case SETTING_NODES: return parse_number(value, 1, NODES_MAX, &s->nodes, e);
	case SETTING_FIRST: return parse_number(value, 0, 1, &s->first, e);
	case SETTING_SEED: return parse_number(value, 0, INT64_MAX, &s->seed, e);
	case SETTING_ORDER: return parse_number(value, 0, LAST, &s->order, e);
	case SETTING_POINTS: return parse_number(value, 0, 1000, &s->points, e);
	case SETTING_CLIENTS: return parse_number(value, 0, 1000, &s->clients, e);
	case SETTING_RATE: return parse_number(value, 1, 100000, &s->rate, e);
	case SETTING_RUNS: return parse_number(value, 1, 10000, &s->runs, e);
	case SETTING_LATENCY: return parse_time(value, 0, LATENCY_MAX_MS, &s->latency_ms, e);
	case SETTING_DURATION: return parse_time(value, 1, SCENARIO_TIME_MAX_MS, &s->duration_ms, e);
	default: return parse_speed(text, &s->speed, e);
	}
}

int setting_parse(struct scenario *s, enum scenario_setting setting, struct slice value, struct err *e)
{
	bool free_text = setting == SETTING_TITLE || setting == SETTING_SUMMARY || setting == SETTING_FOLDER ||
		setting == SETTING_FROM || setting == SETTING_TWIN || setting == SETTING_STORY || setting == SETTING_CODE;
	if (!free_text)
		value = syntax_strip_comment(value);
	if (s->line[setting] && setting != SETTING_STORY)
		return err_set(e, "%s is already set in line %d", keys[setting], s->line[setting]);
	if (!value.n)
		return err_set(e, "%s needs a value", keys[setting]);
	if (parse_value(s, setting, value, e) != 0)
		return err_wrap(e, "%s", keys[setting]);
	if (s->from && s->set)
		return err_set(e, "the run of `from:` has its own settings");
	if (s->twin && (s->correct || s->from))
		return err_set(e, "a scenario with a twin takes no %s", s->correct ? "`correct:`" : "`from:`");
	return s->node && s->command ? err_set(e, "give either node or command, not both") : 0;
}
