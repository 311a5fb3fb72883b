#include "semester.h"

enum { PERCENT = 100 };

struct calculation {
	const struct late_policy *policy;
	const struct course_time *due; /* the student's own */
	const char *zone;
	struct buf text, summary;
	double kept;
	const struct late_terms *terms;
	int64_t slip_days; /* spent */
	bool past_cutoff;
};

bool late_policy_deducts(const struct late_policy *policy)
{
	return policy->percent_per_day > 0 || policy->percent_per_hour > 0 || policy->cutoff_s >= 0;
}

static const char *plural(int64_t n)
{
	return n == 1 ? "" : "s";
}

static void print_interval(struct buf *b, int64_t seconds)
{
	static const struct { const char *name; int seconds; } units[] = { { "h", HOUR_S },
		{ "min", MINUTE_S }, { "s", 1 } };
	for (size_t i = 0, begin = b->n; i < ARRAY_LEN(units); seconds %= units[i++].seconds)
		if (seconds >= units[i].seconds)
			buf_printf(b, "%s%lld %s", b->n > begin ? " " : "", (long long)(seconds / units[i].seconds), units[i].name);
}

static int64_t last_second_after(const struct calculation *c, int64_t seconds)
{
	return course_time_add(c->due, seconds, seconds % DAY_S == 0, c->zone).last_s;
}

static int64_t days_begun(const struct calculation *c, int64_t at_s)
{
	int64_t days = (at_s - c->due->last_s) / DAY_S; /* never too many, as the clocks change by less than a day */
	while (days == 0 || at_s > last_second_after(c, days * DAY_S))
		days++;
	return days;
}

static double charge_days(struct calculation *c, int64_t days, int64_t free_days)
{
	double rate = c->policy->percent_per_day, percent = (double)(days - free_days - c->slip_days) * rate;
	bool reduced = free_days || c->slip_days;
	buf_printf(&c->text, " Deduction: %s%lld day%s", reduced ? "(" : "", (long long)days, plural(days));
	if (free_days)
		buf_printf(&c->text, " - %lld free", (long long)free_days);
	if (c->slip_days)
		buf_printf(&c->text, " - %lld slip", (long long)c->slip_days);
	buf_printf(&c->text, "%s x %g%% = %g%%.", reduced ? ")" : "", rate, percent);
	return percent;
}

static int64_t hours_begun(const struct calculation *c, int64_t after_days, int64_t at_s)
{
	int64_t late_s = at_s - (after_days ? last_second_after(c, after_days * DAY_S) : c->due->last_s);
	return late_s > 0 ? (late_s + HOUR_S - 1) / HOUR_S : 0;
}

static double charge_hours(struct calculation *c, int64_t free_days, int64_t at_s)
{
	int64_t excused = free_days + c->slip_days, hours = hours_begun(c, excused, at_s);
	double rate = c->policy->percent_per_hour;
	buf_str(&c->text, " Deduction");
	if (excused)
		buf_printf(&c->text, " after %lld free or slip day%s", (long long)excused, plural(excused));
	buf_printf(&c->text, ": %lld hour%s x %g%% = %g%%.", (long long)hours, plural(hours), rate, (double)hours * rate);
	return (double)hours * rate;
}

/* Free days are used first, and then slip days. Returns the percentage that the rest cost. */
static double charge(struct calculation *c, int64_t days, int64_t at_s)
{
	int64_t free_days = days < c->policy->free_days ? days : c->policy->free_days, left = c->terms->slip_days;
	c->slip_days = days - free_days < left ? days - free_days : left;
	if (c->slip_days)
		buf_printf(&c->text, " Slip days: %lld used, %lld left.", (long long)c->slip_days,
			(long long)(left - c->slip_days));
	return c->policy->percent_per_hour > 0 ? charge_hours(c, free_days, at_s) : charge_days(c, days, free_days);
}

static void deduct(struct calculation *c, int64_t days, int64_t at_s)
{
	const struct late_policy *p = c->policy;
	bool hourly = p->percent_per_hour > 0;
	double percent = 0;
	if (c->past_cutoff) {
		buf_str(&c->text, " Work that is more than ");
		course_duration_print(&c->text, p->cutoff_s);
		buf_str(&c->text, " late earns no points.");
		percent = PERCENT;
	} else if (p->percent_per_day == 0 && !hourly) {
		buf_str(&c->text, " Nothing is deducted.");
	} else {
		percent = charge(c, days, at_s);
	}
	percent = percent < PERCENT ? percent : PERCENT;
	c->kept = (PERCENT - percent) / PERCENT;
	assert(c->kept >= 0 && c->kept <= 1);
	assert(c->slip_days >= 0 && c->slip_days <= c->terms->slip_days);
	int64_t units = hourly ? hours_begun(c, 0, at_s) : days;
	buf_printf(&c->summary, "%lld %s%s late, ", (long long)units, hourly ? "hour" : "day", plural(units));
	if (c->slip_days)
		buf_printf(&c->summary, "%lld slip day%s used, ", (long long)c->slip_days, plural(c->slip_days));
	buf_printf(&c->summary, "%s%g%% deducted", c->past_cutoff ? "past the cutoff, " : "", percent);
}

static bool apply_grace(struct calculation *c, int64_t late_s)
{
	if (late_s > c->policy->grace_s)
		return false;
	buf_str(&c->text, ", within the grace period of ");
	course_duration_print(&c->text, c->policy->grace_s);
	buf_char(&c->text, '.');
	buf_str(&c->summary, "within the grace period");
	return true;
}

static void count_from_time(struct calculation *c, const struct submission_time *t)
{
	int64_t late_s = t->value - c->due->last_s;
	buf_printf(&c->text, " Submitted %s, according to %s", course_time_at(t->value, c->zone).text, t->source);
	if (late_s <= 0) {
		buf_str(&c->text, ": on time.");
		return;
	}
	buf_str(&c->text, ". That is ");
	print_interval(&c->text, t->value - c->due->at_s);
	buf_str(&c->text, " after the due date");
	if (apply_grace(c, late_s))
		return;
	int64_t days = days_begun(c, t->value);
	if (c->policy->percent_per_hour == 0)
		buf_printf(&c->text, ", which counts as %lld day%s", (long long)days, plural(days));
	buf_char(&c->text, '.');
	if (course_time_at(t->value, c->zone).offset_s != course_time_at(c->due->at_s, c->zone).offset_s)
		buf_str(&c->text, " The clocks changed in between, and each day still ends at the due date's time of day.");
	c->past_cutoff = c->policy->cutoff_s >= 0 && t->value > last_second_after(c, c->policy->cutoff_s) &&
		t->value > c->terms->accepted_until_s;
	deduct(c, days, t->value);
}

/* Whole days stay whole when the clocks change. A number of days does not say how much of the last one has passed, so
 * it gets no grace, and a day that contains the cutoff counts as before it. */
static void count_from_delay(struct calculation *c, const struct submission_time *t)
{
	bool is_exact = t->kind == TIME_SECONDS_LATE;
	int64_t late_s = is_exact ? t->value : t->value * DAY_S, rest_s = late_s % DAY_S;
	int64_t days = (late_s + DAY_S - 1) / DAY_S;
	buf_char(&c->text, ' ');
	if (!late_s) {
		buf_printf(&c->text, "On time, according to %s.", t->source);
		return;
	}
	if (rest_s)
		print_interval(&c->text, late_s);
	else
		buf_printf(&c->text, "%lld day%s", (long long)days, plural(days));
	buf_printf(&c->text, " late, according to %s", t->source);
	if (is_exact && apply_grace(c, late_s))
		return;
	buf_char(&c->text, '.');
	c->past_cutoff = c->policy->cutoff_s >= 0 && late_s - (is_exact ? 1 : DAY_S) >= c->policy->cutoff_s;
	deduct(c, days, last_second_after(c, late_s - rest_s) + rest_s);
}

static void explain_unknown(struct calculation *c, const struct submission_time *t)
{
	buf_str(&c->text, t->kind == TIME_CANVAS_LATE ? " Canvas marks the submission as late, but gives no time." :
		t->kind == TIME_CANVAS_ON_TIME ? " Canvas does not mark the submission as late." :
		" The time of submission is not known.");
	buf_str(&c->text, " Nothing is deducted here.");
	if (t->kind == TIME_CANVAS_LATE)
		buf_str(&c->summary, "late in Canvas by an unknown time, nothing deducted");
	else if (t->kind == TIME_UNKNOWN && late_policy_deducts(c->policy))
		buf_str(&c->summary, "time unknown, nothing deducted");
}

json_t *late_deduction(const struct course *course, const struct assignment *a, const struct late_terms *terms,
	const struct submission_time *t)
{
	const struct course_time *extension = terms->extension;
	struct calculation c = { .policy = &a->late, .due = extension ? extension : &a->due, .zone = course->zone,
		.kept = 1, .terms = terms };
	buf_printf(&c.text, "Due %s%s%s.", a->due.text, extension ? ", extended to " : "",
		extension ? extension->text : "");
	if (terms->waiver) {
		buf_printf(&c.text, " Any lateness is waived (%s).", terms->waiver);
		buf_str(&c.summary, "lateness waived");
	} else if (t->kind == TIME_EXACT)
		count_from_time(&c, t);
	else if (t->kind == TIME_DAYS_LATE || t->kind == TIME_SECONDS_LATE)
		count_from_delay(&c, t);
	else
		explain_unknown(&c, t);
	if (c.slip_days && course->audience != COURSE_ORIGINAL)
		buf_str(&c.text, " This assumes that no other assignment has used slip days, so the final score may be lower.");
	if (extension)
		buf_printf(&c.summary, "%sextension until %s", c.summary.n ? "; " : "", extension->text);
	json_t *entry = json_pack("{s:f, s:s, s:s, s:I, s:b, s:I}", "kept", c.kept, "summary", buf_cstr(&c.summary),
		"calculation", buf_cstr(&c.text), "slip_days", (json_int_t)c.slip_days, "past_cutoff", c.past_cutoff,
		"extended_s", (json_int_t)(extension ? extension->last_s : 0));
	buf_done(&c.text);
	buf_done(&c.summary);
	return entry;
}
