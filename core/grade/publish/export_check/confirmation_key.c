#include "export_check.h"

/* The texts that 0.8.0 hashed, which must stay exactly as they are. $1 to $4 are a doubt's `facts`, and $a and $b its
 * `former` parts. */
static const struct { const char *code, *text; } former_texts[] = {
	{ "students-copy", "the students' copy of the course lacks hidden tests and extensions " },
	{ "other-submitter", "Moodle's worksheet and its download disagree about who submitted " },
	{ "later-attempt", "Moodle's worksheet shows later work than was graded $1" },
	{ "later-attempt", "$1 attempt $2" },
	{ "lost-choice", "the attempt that you chose is no longer in the gradebook " },
	{ "outdated-attempt", "the best attempt counts, but the machine may have cost another attempt points " },
	{ "unknown-time", "the time of some submissions is missing or unreadable " },
	{ "late-in-canvas", "Canvas marks some work as late, but its download does not say by how much " },
	{ "old-time", "a submission has new files, but still the time of its earlier attempt " },
	{ "rounded-time", "an earlier release rounded Canvas's lateness up to whole days " },
	{ "unmatched-time", "it is unknown whom the times or late days of $a are for " },
	{ "unmatched-extension", "it is unknown whom the extension of $a is for " },
	{ "unreadable-due-date", "Moodle's worksheet may have extensions that dlab cannot read $1" },
	{ "earlier-due-date", "some students missed their own due date in Moodle, which is before the course's $1" },
	{ "earlier-due-date", "$1 due $a" },
	{ "lost-teammate", "a student with an extension submitted together with a group, but is not in it " },
	{ "unknown-slip-days", "this folder has no results for $1, which may have used up the slip days " },
	{ "missing-points", "some students lack points that you have entered for others $1" },
	{ "other-maximum", "cannot read the maximum grade \"$1\" in Moodle's worksheet " },
	{ "other-maximum",
	  "the Moodle assignment has a maximum grade of $1, but the scores are out of $2. Set the points with $a " },
	{ "other-maximum", "the assignment has $1 points in Canvas, but the scores are out of $2" },
	{ "unmatched-work",
	  "some work matches nobody in Canvas's gradebook, which has scores or excuses for others without work " },
	{ "entered-in-moodle", "someone has entered or changed scores in Moodle $1 $2" },
	{ "entered-in-canvas", "someone has entered or changed scores in Canvas $1 $2" },
	{ "entered-in-canvas", "$1 $2 $a in Canvas, $4 here" },
	{ "unread", "the scores could not be checked: $a" },
	{ "other-assignment", "address" },
	{ "not-in-points", "the assignment in Canvas is not graded in points" },
	{ "other-lateness", "$1 $a" },
	{ "later-due-date", "the class's due date is $a in Canvas, but lateness was counted from $b" },
	{ "deducted-twice", "Canvas has a late policy too, so late work would lose points twice" },
	{ "unread-policy", "Canvas did not show its late policy (HTTP $1), so late work may lose points twice" },
	{ "group-slip-days", "the download names one member of each group, and only that member's slip days were counted" },
};

/* Hashed, because the facts can name a student. */
static const char *key_of(struct arena *a, const char *prefix, struct doubt_subject about, const char *pattern,
	const struct doubt *d)
{
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%s ", about.subject);
	for (const char *c = pattern; *c; c++) {
		if (*c != '$') {
			buf_char(&text, *c);
			continue;
		}
		c++;
		const char *value = *c >= 'a' ? d->former[*c - 'a'] : d->facts[*c - '1'];
		buf_str(&text, value ? value : "");
	}
	const char *key = arena_printf(a, "%s %016llx", prefix, (unsigned long long)hash_bytes(0, text.s, text.n));
	buf_done(&text);
	return key;
}

const char *confirmation_key(struct arena *a, struct doubt_subject about, const char *code, const struct doubt *d)
{
	return key_of(a, arena_printf(a, "%s %s", about.kind, code), about, "$1\n$2\n$3\n$4", d);
}

bool confirmation_has_former_key(struct arena *a, const json_t *confirmed, struct doubt_subject about, const char *code,
	const struct doubt *d)
{
	for (size_t i = 0; i < ARRAY_LEN(former_texts); i++)
		if (strcmp(former_texts[i].code, code) == 0 &&
		    json_get(confirmed, key_of(a, about.kind, about, former_texts[i].text, d)))
			return true;
	return false;
}
