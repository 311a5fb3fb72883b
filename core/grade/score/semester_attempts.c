#include "semester_attempts.h"

#include "base/compare.h"
#include "base/file_list.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "assignments.h"
#include "lateness.h"
#include "semester_teams.h"
#include "semester_update.h"

static int64_t seconds_of(const json_t *record)
{
	return timestamp_seconds(record, "submitted");
}

/* The position of the last entry whose export had `a` as the active submission, and `other` in its history; or 0. */
static int64_t last_preferred(const struct attempt *a, const struct attempt *other)
{
	const json_t *entry, *listed;
	int64_t position = 0;
	list_foreach(a->entries, entry) {
		const json_t *history = json_get(entry_fact(entry, "identity"), "history");
		list_foreach(history, listed)
			if (seconds_of(listed) == seconds_of(other->time))
				position = record_int(entry, "position");
	}
	return position;
}

bool attempt_is_later(const struct attempt *a, const struct attempt *than)
{
	int64_t x = last_preferred(a, than), y = last_preferred(than, a);
	if (x != y)
		return x > y;
	x = seconds_of(a->time);
	y = seconds_of(than->time);
	if (!x || !y) {
		x = a->submitted.kind == TIME_EXACT ? a->submitted.value : 0;
		y = than->submitted.kind == TIME_EXACT ? than->submitted.value : 0;
	}
	return x && y && x != y ? x > y : a > than;
}

const struct attempt *attempt_latest(const struct student_lab *s)
{
	const struct attempt *last = s->attempt[0];
	for (size_t i = 1; i < s->attempts_n; i++)
		last = attempt_is_later(s->attempt[i], last) ? s->attempt[i] : last;
	return last;
}

json_t *attempt_first_entry(const struct attempt *a)
{
	return json_array_get(a->entries, 0);
}

const char *attempt_id(const struct attempt *a)
{
	return json_text(attempt_first_entry(a), "id");
}

int attempt_number(const struct student_lab *s, const struct attempt *a)
{
	int number = 0;
	for (size_t i = 0; i < s->attempts_n && s->attempt[i] <= a; i++)
		number += !*s->attempt[i]->problem;
	return *a->problem ? 0 : number;
}

static uint64_t code_hash(const struct attempt *a)
{
	uint64_t sum = 0;
	const json_t *note;
	list_foreach(json_get(a->entry, "notes"), note)
		if (record_int(note, "kind") == NOTE_FILE)
			sum += hash_bytes(0, json_text(note, "text"), strlen(json_text(note, "text")));
	return sum;
}

const struct attempt *attempt_first_as_good(const struct student_lab *s)
{
	const struct attempt *a = s->counted;
	for (size_t i = 0; !a->time && s->attempt[i] != a; i++) {
		const struct attempt *old = s->attempt[i];
		if (*old->problem || old->time || (old->given != a->given && !json_equal(old->given, a->given)))
			continue;
		bool has_same_code = code_hash(a) && code_hash(a) == code_hash(old);
		if (old->stale ? has_same_code : student_earned(s, old) >= student_earned(s, a))
			return old;
	}
	return a;
}

struct attempt *semester_last_attempt(const struct semester *t, size_t lab, const char *who)
{
	int64_t at = json_get_int(t->lab[lab].latest, who, -1);
	return at < 0 ? NULL : &t->attempt[at];
}

/* --- students --- */

/* Only a worksheet's row has an assignment's dates, and the one with a submission belongs to the work. */
static int rank_of_row(const json_t *row)
{
	return (json_get(row, "moodle_id") ? 1 : 0) + (json_get(row, "submitted") ? 1 : 0);
}

/* For a student with two rows in one lab, as after a join. Of two accounts, either may have got the extension. Of two
 * rows for one participant, the first is from the newer worksheet. */
static json_t *combine_rows(struct semester *t, json_t *first, json_t *second, bool second_is_own)
{
	static const char *const dates[] = { "extension", "due", "cutoff" };
	if (records_agree(first, second, "moodle_id"))
		return first;
	bool second_wins = second_is_own && rank_of_row(second) >= rank_of_row(first);
	json_t *row = semester_own(t, json_copy(second_wins ? second : first)), *other = second_wins ? first : second;
	for (size_t i = 0; i < ARRAY_LEN(dates); i++)
		if (timestamp_seconds(other, dates[i]) > timestamp_seconds(row, dates[i]))
			person_set(row, dates[i], person_get(other, dates[i]));
	return row;
}

static void add_rosters(struct semester *t)
{
	json_t *row;
	labs_foreach(t, lab)
		for (size_t i = 0; (row = json_array_get(t->lab[lab].roster, i)); i++) {
			size_t at = semester_add_record(t, row, t->lab[lab].name, "");
			struct student_lab *s = &t->student[at].lab[lab];
			s->roster_row = s->roster_row ? combine_rows(t, s->roster_row, row, i < t->lab[lab].own_rows) : row;
			s->is_enrolled |= i < t->lab[lab].own_rows;
		}
}

static struct attempt attempt_of(struct semester *t, json_t *entry, size_t lab)
{
	json_t *facts = json_get(entry, "facts"), *identity = json_get(facts, "identity");
	struct attempt a = { .lab = lab, .entry = entry, .who = json_text(entry, "who"),
		.problem = json_text(entry, "problem"), .identity = identity, .time = json_get(facts, "time"),
		.people = entry_people(entry), .given = json_get(facts, "given"),
		.current = json_get(entry, "current") };
	a.stale = !*a.problem &&
		!strstr(json_text(entry, "digest"), assignment_digest(t->lab[lab].rubric, t->lab[lab].name));
	a.members_n = json_array_size(a.people);
	a.member = arena_alloc(&t->arena, (a.members_n + 1) * sizeof *a.member);
	for (size_t i = 0; i < a.members_n; i++)
		a.member[i] = semester_add_record(t, json_array_get(a.people, i), t->lab[lab].name,
			i ? semester_printf(t, "%s %zu", a.who, i + 1) : a.who);
	return a;
}

/* --- telling a regrade from a new attempt --- */

static bool has_worksheet_time(const struct attempt *a)
{
	return seconds_of(a->time) && record_has(a->time, "source", TIME_MOODLE);
}

/* A worksheet from an earlier run, or from another download, says nothing about these files. */
static bool has_own_time(const struct attempt *a)
{
	return has_worksheet_time(a) ? !entry_fact(a->entry, "remembered") && !a->other_worksheet :
		seconds_of(a->time) != 0;
}

static bool times_agree(const struct attempt *old, const struct attempt *next)
{
	return !has_own_time(next) || !seconds_of(old->time) || (old->borrowed_time && !has_own_time(old)) ||
		seconds_of(old->time) == seconds_of(next->time);
}

static bool same_submitters(const struct attempt *a, const struct attempt *b)
{
	return strcmp(a->who, b->who) == 0 && identity_signature(a->identity) == identity_signature(b->identity);
}

/* The digest of the tests follows a "+". Canvas numbers each upload. */
static bool same_files(const struct attempt *a, const struct attempt *b)
{
	const char *x = json_text(a->entry, "digest"), *y = json_text(b->entry, "digest");
	return strncmp(x, y, strcspn(x, "+")) == 0 && (!json_get(a->identity, "canvas") ||
		records_agree(a->identity, b->identity, "files"));
}

/* Under another name, it is the same attempt only if the platform's time says so: a team was edited. */
static bool is_regrade(const struct attempt *old, const struct attempt *next)
{
	return !*old->problem && !*next->problem && same_files(old, next) && times_agree(old, next) &&
		(same_submitters(old, next) || (seconds_of(old->time) && has_own_time(next) &&
		records_agree(old->identity, next->identity, "files")));
}

/* `related` maps each submission's name and each student to the positions of their attempts in a lab. Returns the list
 * of the attempt's name for index 0, and then those of its members. */
static json_t *related_list(struct semester *t, json_t *related, const struct attempt *a, size_t index)
{
	const char *key = index ? semester_printf(t, "%zu %zu", a->lab, a->member[index - 1]) :
		semester_printf(t, "%zu/%s", a->lab, a->who);
	return record_list(related, key);
}

static bool is_retried(const struct attempt *old, const struct attempt *next)
{
	return *old->problem && same_submitters(old, next) && times_agree(old, next);
}

static bool shares_time(const struct attempt *old, const struct attempt *next)
{
	return same_submitters(old, next) && times_agree(old, next);
}

/* The worksheet that came with `next` has the time at which other files were submitted. */
static bool owns_time_of(const struct attempt *old, const struct attempt *next)
{
	return !*old->problem && !*next->problem && !old->borrowed_time && has_worksheet_time(next) && has_own_time(next) &&
		seconds_of(old->time) == seconds_of(next->time) && same_submitters(old, next) && !same_files(old, next);
}

/* The last related attempt that fits, or NULL. */
static struct attempt *find_related(struct semester *t, json_t *related, const struct attempt *next,
	bool (*fits)(const struct attempt *old, const struct attempt *next))
{
	struct attempt *found = NULL;
	for (size_t k = 0; k <= next->members_n; k++) {
		const json_t *list = related_list(t, related, next, k);
		json_t *listed;
		list_foreach(list, listed) {
			struct attempt *old = &t->attempt[json_integer_value(listed)];
			if (!old->dropped && (!found || old > found) && fits(old, next))
				found = old;
		}
	}
	return found;
}

/* A regrade keeps whatever its run left out. A times file that has moved on to a later attempt does not apply. */
static void inherit_from_same(struct attempt *next, const struct attempt *old, const struct attempt *last)
{
	next->entries = old->entries;
	next->current |= old->current;
	next->borrowed_time = old->borrowed_time && !next->given && !has_own_time(next);
	if (!next->given || (last && last != old && json_equal(next->given, last->given)))
		next->given = old->given;
	if (!has_own_time(next) && seconds_of(old->time))
		next->time = old->time;
	bool lacks_owner = entry_fact(next->entry, "remembered") || json_get(json_array_get(next->people, 0), "unmatched");
	if (lacks_owner && old->people != json_get(old->identity, "people") && same_submitters(old, next)) {
		next->people = old->people;
		next->member = old->member;
		next->members_n = old->members_n;
	}
}

/* New files without a new time are a repair by the instructor, or come without the times file. */
static void inherit_from_previous(struct attempt *next, const struct attempt *last)
{
	if (next->given || !last)
		return;
	next->given = last->given;
	next->borrowed_time = !has_own_time(next) &&
		(json_object_size(last->given) || (seconds_of(next->time) && seconds_of(next->time) == seconds_of(last->time)));
}

static void add_entry(struct semester *t, json_t *related, json_t *entry, size_t lab)
{
	struct attempt next = attempt_of(t, entry, lab), *retried = find_related(t, related, &next, is_retried);
	if (retried) {
		retried->dropped = true;
		next.given = next.given || retried->borrowed_time ? next.given : retried->given;
	}
	const struct attempt *last = find_related(t, related, &next, shares_time);
	next.other_worksheet = find_related(t, related, &next, owns_time_of);
	struct attempt *same = find_related(t, related, &next, is_regrade);
	if (same && last && last > same && record_has(last->entry, "source", json_text(next.entry, "source")))
		same = NULL; /* not an old download: the files were changed back */
	if (same) {
		inherit_from_same(&next, same, last);
	} else {
		inherit_from_previous(&next, last);
		next.entries = semester_array(t);
		same = &t->attempt[t->attempts_n++];
	}
	json_array_append(next.entries, entry);
	next.dropped = work_is_newcomers_copy(t, &next);
	*same = next;
	for (size_t k = 0; k <= next.members_n; k++)
		json_array_append_new(related_list(t, related, &next, k), json_integer(same - t->attempt));
}

const struct attempt *attempt_expected(const struct student_lab *s, const struct attempt *a)
{
	const struct attempt *last = NULL, *repeated = NULL;
	for (size_t i = 0; i < s->attempts_n; i++) {
		if (*s->attempt[i]->problem || !same_submitters(s->attempt[i], a))
			continue;
		last = s->attempt[i];
		if (record_has(last->entry, "source", json_text(a->entry, "source")))
			repeated = last;
	}
	return repeated && repeated != last && times_agree(last, a) && !entry_fact(a->entry, "given") ? repeated : a;
}

static void give_to_members(struct semester *t, struct attempt *a)
{
	record_set_int(t->lab[a->lab].latest, a->who, a - t->attempt);
	for (size_t i = 0; i < a->members_n; i++) {
		struct student_lab *s = &t->student[a->member[i]].lab[a->lab];
		s->attempt = (struct attempt **)arena_room(&t->arena, (void *)s->attempt, s->attempts_n, &s->attempts_cap,
			sizeof *s->attempt);
		if (!s->attempts_n || s->attempt[s->attempts_n - 1] != a)
			s->attempt[s->attempts_n++] = a;
	}
}

/* An entry's source is the download's archive, or the submission's own path in the download's folder. */
static const char *download_of(struct semester *t, const json_t *entry)
{
	const char *source = json_text(entry, "source");
	return starts_with(path_name(source), json_text(entry, "who")) ? path_parent(&t->arena, source) : source;
}

/* A shard's run has entries for the whole download too. */
static bool download_had(struct semester *t, const json_t *entry, const char *who)
{
	return json_array_size(semester_select(t, "SELECT 1 FROM ledger WHERE who = ?1 AND "
		"lab = ?2 AND run = ?3", SQL_TEXTS(who, json_text(entry, "lab"), json_text(entry, "run")), IGNORED_ERROR));
}

/* A name has left a download of plain folders, and its files have appeared there under another name. */
static void find_renamed_work(struct semester *t)
{
	json_t *by_code = semester_object(t);
	attempts_foreach(t, a) {
		if (a->dropped || a->time || json_get(a->identity, "canvas") || !code_hash(a))
			continue;
		const char *key = semester_printf(t, "%zu %llx", a->lab, (unsigned long long)code_hash(a));
		const json_t *first = attempt_first_entry(a);
		struct attempt *old = &t->attempt[json_get_int(by_code, key, a - t->attempt)];
		if (record_int(old->entry, "position") < record_int(first, "position") &&
		    strcmp(download_of(t, old->entry), download_of(t, first)) == 0 && !download_had(t, first, old->who)) {
			old->new_name = a;
			a->old_name = old;
		}
		record_set_int(by_code, key, a - t->attempt);
	}
}

void semester_attempts_find(struct semester *t)
{
	json_t *related = json_object(), *entry;
	t->attempt = arena_alloc(&t->arena, (json_array_size(t->entries) + 1) * sizeof *t->attempt);
	student_joins_prepare(t);
	add_rosters(t); /* first, because a row links IDs that no submission has together */
	list_foreach(t->entries, entry) {
		size_t lab = semester_lab_named(t, json_text(entry, "lab"));
		if (lab < t->labs_n)
			add_entry(t, related, entry, lab);
	}
	attempts_foreach(t, a)
		if (!a->dropped)
			give_to_members(t, a);
	find_renamed_work(t);
	semester_teams_find(t);
	students_foreach(t, s)
		labs_foreach(t, lab)
			json_object_update(s->person, s->lab[lab].roster_row);
	student_joins_finish(t);
	json_decref(related);
}
