#include "course.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "base/compare.h"
#include "grade/intake/timestamp.h"
#include "scenario/scenario_syntax.h"

enum { YEAR_MIN = 2000, YEAR_MAX = 2200, DURATION_MAX_S = 366 * DAY_S, ZONE_MAX = 64, LOOKUPS_KEPT = 251 };

#define ZONE_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_+-/"

/* --- zones --- */

static bool is_zone_file(const char *zone)
{
	const char *folder = getenv("TZDIR");
	char *path = xasprintf("%s/%s", folder && *folder ? folder : "/usr/share/zoneinfo", zone), magic[4];
	FILE *f = fopen(path, "rbe");
	bool found = f && fread(magic, 1, sizeof magic, f) == sizeof magic && memcmp(magic, "TZif", sizeof magic) == 0;
	if (f)
		fclose(f);
	free(path);
	return found;
}

int course_zone_check(const char *zone, struct err *e)
{
	if (strcmp(zone, "UTC") == 0)
		return 0;
	/* EST has no summer time, Etc/GMT+5 is west of Greenwich, and right/ counts leap seconds: each misleads. */
	if (strlen(zone) > ZONE_MAX || zone[strspn(zone, ZONE_CHARACTERS)] || !isupper((unsigned char)*zone) ||
	    !strchr(zone, '/') || starts_with(zone, "Etc/GMT"))
		return err_set(e, "expected UTC or the IANA name of a place, such as America/New_York, but found \"%.*s\"",
			QUOTED(slice_of(zone)));
	if (is_zone_file(zone))
		return 0;
	if (!is_zone_file("America/New_York"))
		return err_set(e, "this machine has no time zone database: install the package tzdata");
	return err_set(e, "there is no time zone \"%s\"; names are case-sensitive, as in America/New_York", zone);
}

struct zone_lookup {
	char zone[ZONE_MAX + 1], name[16];
	int64_t at_s;
	int offset_s;
};

/* The C library converts only in the zone that TZ names. */
static struct zone_lookup look_up(const char *zone, int64_t at_s)
{
	struct zone_lookup found = { .at_s = at_s };
	const char *old = getenv("TZ");
	char *saved = old ? xstrdup(old) : NULL, *setting = xasprintf(":%s", zone);
	time_t at = (time_t)at_s;
	struct tm tm = { 0 };
	setenv("TZ", strcmp(zone, "UTC") == 0 ? "UTC0" : setting, 1);
	tzset();
	localtime_r(&at, &tm);
	found.offset_s = (int)tm.tm_gmtoff;
	snprintf(found.name, sizeof found.name, "%s", tm.tm_zone ? tm.tm_zone : "");
	snprintf(found.zone, sizeof found.zone, "%s", zone);
	if (saved)
		setenv("TZ", saved, 1);
	else
		unsetenv("TZ");
	tzset();
	free(saved);
	free(setting);
	return found;
}

/* Each lookup reads the zone files again, and a class's students share their deadlines, so the results are cached.
 * `name` may be NULL. */
static int zone_offset(const char *zone, int64_t at_s, char *name, size_t name_size)
{
	static struct zone_lookup cache[LOOKUPS_KEPT];
	struct zone_lookup *kept = &cache[(uint64_t)at_s % LOOKUPS_KEPT];
	if (kept->at_s != at_s || strcmp(kept->zone, zone) != 0)
		*kept = look_up(zone, at_s);
	if (name)
		snprintf(name, name_size, "%s", kept->name);
	return kept->offset_s;
}

/* A clock reading (counted as if it were UTC) under the offsets of the day before and the day after. */
struct readings {
	int offset_s[2];
	bool valid[2];
};

static struct readings read_clock(const char *zone, int64_t clock_s)
{
	struct readings r;
	for (int i = 0; i < 2; i++) {
		r.offset_s[i] = zone_offset(zone, clock_s + (i ? DAY_S : -DAY_S), NULL, 0);
		r.valid[i] = zone_offset(zone, clock_s - r.offset_s[i], NULL, 0) == r.offset_s[i];
	}
	return r;
}

/* --- printing --- */

struct offset_text {
	char s[16];
};

static struct offset_text offset_text(int offset_s)
{
	struct offset_text t;
	int minutes = abs(offset_s) / MINUTE_S;
	snprintf(t.s, sizeof t.s, "%c%02d:%02d", offset_s < 0 ? '-' : '+', minutes / 60 % 100, minutes % 60);
	return t;
}

static struct tm clock_of(const struct course_time *t)
{
	time_t clock = (time_t)(t->at_s + t->offset_s);
	struct tm tm = { 0 };
	gmtime_r(&clock, &tm);
	return tm;
}

static void print_clock(struct buf *b, const struct course_time *t, char separator, bool seconds)
{
	struct tm tm = clock_of(t);
	buf_printf(b, "%04d-%02d-%02d%c%02d:%02d", tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday, separator, tm.tm_hour,
		tm.tm_min);
	if (seconds)
		buf_printf(b, ":%02d", tm.tm_sec);
}

/* `offset_s` counts only without a zone. */
static struct course_time make_time(int64_t at_s, bool seconds, const char *zone, int offset_s)
{
	static const char *const weekdays[] = { "Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat" };
	char name[16] = "";
	struct course_time t = { .at_s = at_s, .last_s = seconds ? at_s : at_s + MINUTE_S - 1,
		.offset_s = zone ? zone_offset(zone, at_s, name, sizeof name) : offset_s };
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "%s ", weekdays[clock_of(&t).tm_wday]);
	print_clock(&b, &t, ' ', seconds);
	if (isalpha((unsigned char)*name))
		buf_printf(&b, " %s", name);
	else
		buf_printf(&b, " UTC%s", t.offset_s ? offset_text(t.offset_s).s : "");
	snprintf(t.text, sizeof t.text, "%s", buf_cstr(&b));
	buf_done(&b);
	return t;
}

struct course_time course_time_at(int64_t at_s, const char *zone)
{
	return make_time(at_s, true, zone, 0);
}

void course_time_print_iso(struct buf *b, const struct course_time *t)
{
	print_clock(b, t, 'T', true);
	buf_str(b, offset_text(t->offset_s).s);
}

void course_time_print_exact(struct buf *b, const struct course_time *t)
{
	print_clock(b, t, ' ', t->last_s == t->at_s);
	buf_printf(b, " %s", offset_text(t->offset_s).s);
}

/* --- parsing --- */

static bool read_written(struct slice s, struct written_time *w)
{
	*w = (struct written_time){ .hour = 23, .minute = 59 };
	if (!iso_take_date(&s, w))
		return false;
	if (!s.n)
		return true;
	if (!(iso_take_text(&s, "T") || iso_take_blanks(&s)) || !iso_take_clock(&s, w, false))
		return false;
	iso_take_blanks(&s);
	return !s.n || (iso_take_offset(&s, w) && !s.n);
}

static int find_offset(const char *zone, int64_t clock_s, int *offset_s, struct err *e)
{
	if (!zone)
		return err_set(e, "a time needs a zone: add a line such as `timezone: America/New_York` before the first "
			"assignment");
	struct readings r = read_clock(zone, clock_s);
	*offset_s = r.offset_s[r.valid[1]];
	if (r.valid[0] != r.valid[1] || (r.valid[0] && r.offset_s[0] == r.offset_s[1]))
		return 0;
	return err_set(e, "this time %s in %s, because the clocks change; choose another time, or add the offset %s or %s",
		r.valid[0] ? "occurs twice" : "does not exist", zone, offset_text(r.offset_s[0]).s,
		offset_text(r.offset_s[1]).s);
}

int course_time_parse(struct slice text, const char *zone, struct course_time *out, struct err *e)
{
	struct written_time w;
	int64_t clock_s = 0;
	if (!read_written(text, &w))
		return err_set(e, "expected a date and a time, such as 2027-01-29 23:59, but found \"%.*s\"", QUOTED(text));
	if (w.year < YEAR_MIN || w.year > YEAR_MAX)
		return err_set(e, "the year must be from %d to %d", YEAR_MIN, YEAR_MAX);
	if (iso_clock_seconds(&w, &clock_s, e) != 0 || (!w.has_offset && find_offset(zone, clock_s, &w.offset_s, e) != 0))
		return -1;
	*out = make_time(clock_s - w.offset_s, w.has_seconds, zone, w.offset_s);
	return 0;
}

struct course_time course_time_add(const struct course_time *t, int64_t seconds, bool whole_days, const char *zone)
{
	int64_t at_s = t->at_s + seconds;
	if (whole_days && zone) {
		int64_t clock_s = at_s + t->offset_s;
		struct readings r = read_clock(zone, clock_s);
		at_s = clock_s - r.offset_s[r.valid[0] != r.valid[1] ? r.valid[1] : r.offset_s[1] < r.offset_s[0]];
	}
	return make_time(at_s, t->last_s == t->at_s, zone, t->offset_s);
}

/* --- durations --- */

static const struct unit {
	const char *name;
	int seconds;
} units[] = { { "days", DAY_S }, { "hours", HOUR_S }, { "minutes", MINUTE_S } };

int course_duration_parse(struct slice text, int64_t *seconds, bool *whole_days, struct err *e)
{
	struct slice s = text;
	int count;
	bool has_count = iso_take_number(&s, 1, 6, &count);
	iso_take_blanks(&s);
	for (size_t i = 0; has_count && i < ARRAY_LEN(units); i++) {
		size_t n = strlen(units[i].name);
		if ((s.n != n && s.n != n - 1) || strncasecmp(s.s, units[i].name, s.n) != 0)
			continue;
		*seconds = (int64_t)count * units[i].seconds;
		if (whole_days)
			*whole_days = units[i].seconds == DAY_S;
		return *seconds <= DURATION_MAX_S ? 0 : err_set(e, "the duration is longer than a year");
	}
	return err_set(e, "expected whole minutes, hours or days, such as 3 days, but found \"%.*s\"", QUOTED(text));
}

void course_duration_print(struct buf *b, int64_t seconds)
{
	const struct unit *u = units;
	while (u->seconds != MINUTE_S && (seconds % u->seconds || !seconds))
		u++;
	buf_printf(b, "%lld %.*s", (long long)(seconds / u->seconds), (int)strlen(u->name) - (seconds == u->seconds),
		u->name);
}
