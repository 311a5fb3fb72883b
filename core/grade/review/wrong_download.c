#include "download_review.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/platform.h"
#include "grade/intake/records.h"

static const json_t *identity_of(const json_t *entry)
{
	return entry_fact(entry, "identity");
}

/* These platforms give each upload, or each assignment's participant, a number of its own. */
static bool is_numbered(const json_t *identity)
{
	return json_get(identity, "canvas") || json_get(identity, "submitted") ||
		json_get(identity_person(identity, 0), "moodle_id");
}

static bool same_upload(const json_t *a, const json_t *b)
{
	return is_numbered(identity_of(a)) ? json_equal(identity_of(a), identity_of(b)) :
		record_has(a, "source", json_text(b, "source"));
}

/* The digest of the tests follows a "+". */
static bool same_files(const json_t *a, const json_t *b)
{
	size_t n = strcspn(json_text(a, "digest"), "+");
	return n && strncmp(json_text(a, "digest"), json_text(b, "digest"), n) == 0;
}

/* Canvas numbers uploads in ascending order. 0 for other platforms. */
static long long last_upload(struct semester *t, const json_t *entry)
{
	const json_t *files = json_get(identity_of(entry), "files");
	long long last = 0;
	struct platform_name p;
	for (size_t i = 0; json_get(identity_of(entry), "canvas") && json_is_string(json_array_get(files, i)); i++)
		if (platform_parse_canvas(&t->arena, path_name(list_text(files, i)), &p) &&
		    strtoll(p.attachment, NULL, 10) > last)
			last = strtoll(p.attachment, NULL, 10);
	return last;
}

static bool has_given_time(const json_t *entry)
{
	return json_get(entry_fact(entry, "given"), "submitted");
}

/* What earlier runs graded under one submission's name. */
struct history {
	bool same_here, other_here, newer_here;
	const char *elsewhere; /* a lab outside the run that has the same */
};

static struct history history_of(struct semester *t, const json_t *entry, const json_t *earlier,
	bool (*same)(const json_t *, const json_t *))
{
	struct history h = { 0 };
	const json_t *old;
	list_foreach(earlier, old) {
		bool here = record_has(old, "lab", json_text(entry, "lab"));
		h.same_here |= here && same(entry, old);
		h.other_here |= here && !same(entry, old);
		bool has_known_order = has_given_time(entry) && has_given_time(old);
		h.newer_here |= here && !has_known_order && last_upload(t, entry) &&
			last_upload(t, old) > last_upload(t, entry);
		if (!json_get(t->named, json_text(old, "lab")) && same(entry, old))
			h.elsewhere = json_text(old, "lab");
	}
	return h;
}

struct tally {
	size_t n, repeated, elsewhere, older;
	const char *other_lab;
};

static struct tally count_lab(struct semester *t, const char *lab, bool (*same)(const json_t *, const json_t *))
{
	json_t *earlier = semester_object(t), *entry;
	struct tally n = { 0 };
	list_foreach(t->entries, entry) {
		const char *who = json_text(entry, "who");
		if (!json_get(entry, "current"))
			json_array_append(record_list(earlier, who), entry);
		if (!json_get(entry, "current") || !record_has(entry, "lab", lab))
			continue;
		struct history h = history_of(t, entry, json_get(earlier, who), same);
		/* A folder of repositories, or any download without a course, can be for several labs. */
		bool for_one = t->course && (same == same_files || is_numbered(identity_of(entry)));
		n.n++;
		n.repeated += h.same_here;
		n.older += h.newer_here && !h.same_here;
		if (h.elsewhere && !h.same_here && (for_one || h.other_here)) {
			n.elsewhere++;
			n.other_lab = h.elsewhere;
		}
	}
	return n;
}

static const char *doubt_from_history(struct semester *t, const char *lab, struct tally n)
{
	if (2 * n.elsewhere > n.n)
		return semester_printf(t, "this looks like the download for %s, not %s: %zu of its %zu submissions were "
			"graded for %s", n.other_lab, lab, n.elsewhere, n.n, n.other_lab);
	return !n.older ? NULL : semester_printf(t, "this looks like an old download: for %zu of its %zu submissions, "
		"%s has a later upload, which it would replace", n.older, n.n, lab);
}

static bool mentions(const char *name, const char *word)
{
	for (const char *at = name; (at = strcasestr(at, word)); at++)
		if ((at == name || !isalnum((unsigned char)at[-1])) && !isalnum((unsigned char)at[strlen(word)]))
			return true;
	return false;
}

static const char *doubt_from_name(struct semester *t, const char *name, const struct assignment *other)
{
	for (const struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n; lab++)
		if (lab->named && (mentions(name, lab->name) || strcmp(lab->assignment->lab->id, other->name) == 0))
			return NULL;
	return mentions(name, other->name) ?
		semester_printf(t, "by its name, %s is the download for %s", name, other->name) : NULL;
}

/* A platform's times belong to one assignment, so they would make the work late for one that was due earlier. */
static const char *doubt_from_due_dates(struct semester *t)
{
	const struct assignment *first = NULL;
	for (const struct attempt *a = t->attempt; t->course && a < t->attempt + t->attempts_n; a++) {
		const struct assignment *own = t->lab[a->lab].assignment;
		if (!a->current || !a->time || !own->due.at_s)
			continue;
		if (first && first->due.at_s != own->due.at_s)
			return semester_printf(t, "this download has the times of one assignment, but --labs names %s and %s, "
				"which have different due dates", first->name, own->name);
		first = own;
	}
	return NULL;
}

const char *wrong_download_doubt(struct semester *t, const char *name)
{
	const char *doubt = doubt_from_due_dates(t);
	for (size_t lab = 0; lab < t->labs_n && !doubt; lab++) {
		if (!t->lab[lab].named)
			continue;
		struct tally n = count_lab(t, t->lab[lab].name, same_upload);
		bool accepted_before = n.repeated == n.n;
		doubt = doubt_from_history(t, t->lab[lab].name, n);
		for (size_t i = 0; t->course && !accepted_before && i < t->course->n && !doubt; i++) {
			const struct assignment *other = &t->course->assignments[i];
			if (!json_get(t->named, other->name))
				doubt = doubt_from_name(t, name, other);
		}
	}
	return doubt;
}

void wrong_download_warn(struct semester *t)
{
	for (const struct semester_lab *lab = t->lab; t->course && lab < t->lab + t->labs_n; lab++) {
		struct tally n = lab->named ? count_lab(t, lab->name, same_files) : (struct tally){ 0 };
		if (n.elsewhere > 1 && 2 * n.elsewhere > n.n)
			warning_add(t->warnings, "%s: %zu of these %zu submissions have exactly the files that were graded for %s. "
				"If this was the wrong download, undo this run", lab->name, n.elsewhere, n.n, n.other_lab);
	}
}
