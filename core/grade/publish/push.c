#include "push.h"

#include <math.h>
#include <stdlib.h>
#include <strings.h>

#include "canvas_feedback.h"
#include "canvas_reply.h"
#include "identity.h"
#include "student_pages.h"

enum { PAGE_FAILURES_MAX = 3 /* students in a row; then the cause is probably the server */ };

/* A score that Canvas has confirmed. */
struct sent_score {
	const struct student_result *row;
	const json_t *person;
	const char *who;
	double points;
	int64_t user; /* 0 if the submission is anonymous */
	bool overwritten, repeated; /* a later request gave the student another score, or the same */
};

struct platform {
	struct canvas canvas;
	struct sent_score *sent; /* in its arena */
	size_t sent_n, sent_cap;
	json_t *holders;            /* owned; for each Canvas ID, the position of the score that was last confirmed */
	struct push_report *report; /* borrowed */
};

/* White space would end a header or a request line. */
static bool is_one_word(const char *text, bool ascii)
{
	for (; *text; text++)
		if ((unsigned char)*text <= ' ' || *text == 0x7f || (ascii && (unsigned char)*text > 0x7f))
			return false;
	return true;
}

bool push_url_has_scheme(const char *url)
{
	return strstr(url, "://");
}

int push_check_url(const char *url, struct err *e)
{
	bool is_http = !strncasecmp(url, "https://", strlen("https://")) || !strncasecmp(url, "http://", strlen("http://"));
	if (!*url || (push_url_has_scheme(url) && !is_http))
		return err_set(e, "the URL must start with https://, as in " CANVAS_URL_FORM);
	if (!is_one_word(url, false) || strpbrk(url, "?#"))
		return err_set(e, "the URL must not contain white space, \"?\" or \"#\"; its form is " CANVAS_URL_FORM);
	return 0;
}

int push_check_token(const char *token, struct err *e)
{
	return is_one_word(token, true) ? 0 :
		err_set(e, "the token contains a space, a line break or another invalid character; copy it again from Canvas");
}

struct recipient {
	const char *path, *kind, *id;
	const char *field; /* where the reply repeats the ID; NULL if it does not */
};

static struct recipient recipient_of(const json_t *person)
{
	const struct recipient ways[] = {
		{ "submissions/", "ID", person_get(person, "canvas_id"), "user_id" },
		{ "anonymous_submissions/", "anonymous ID", person_get(person, "anonymous_id"), "anonymous_id" },
		{ "submissions/sis_user_id:", "SIS ID", person_get(person, "number"), NULL },
		{ "submissions/sis_login_id:", "login", person_login(person), NULL },
	};
	size_t i = 0;
	while (i + 1 < ARRAY_LEN(ways) && !*ways[i].id)
		i++;
	return ways[i];
}

static long put(struct canvas *c, struct recipient who, double points)
{
	struct buf form = BUF_EMPTY;
	buf_str(&form, "submission[posted_grade]=");
	grade_print(&form, points);
	buf_str(&form, "&prefer_points_over_scheme=true"); /* or "3" could mean the grade 3 of a grading scheme */
	long status = canvas_send(c, (struct canvas_request){ .method = "PUT", .form = buf_cstr(&form),
		.url = arena_printf(&c->arena, "%s/%s%s", c->url, who.path, canvas_escape(c, who.id)) });
	buf_done(&form);
	return status;
}

/* Two submissions may reach one student, by different IDs or through a group in Canvas. The later score remains. */
static void record(struct platform *p, struct sent_score score, const json_t *submissions)
{
	struct arena *a = &p->canvas.arena;
	p->sent = arena_room(a, p->sent, p->sent_n, &p->sent_cap, sizeof *p->sent);
	p->report->sent++;
	for (size_t i = 0; i < json_array_size(submissions); i++) {
		int64_t id = canvas_submission_user(json_array_get(submissions, i));
		const char *user = arena_printf(a, "%lld", (long long)id);
		size_t at = (size_t)json_get_int(p->holders, user, (int64_t)p->sent_n);
		struct sent_score *earlier = at < p->sent_n ? &p->sent[at] : NULL;
		if (earlier && !earlier->overwritten && earlier->points != score.points) {
			warning_add(p->report->rejected, "the score of %s was overwritten by that of %s: in Canvas they are the same "
				"student or group", earlier->who, score.who);
			earlier->overwritten = true;
			p->report->sent--;
		}
		if (id)
			json_object_set_new(p->holders, user, json_integer((json_int_t)p->sent_n));
	}
	for (size_t i = 0; score.user && i < p->sent_n; i++)
		p->sent[i].repeated |= p->sent[i].user == score.user;
	p->sent[p->sent_n++] = score;
}

static void check_reply(struct platform *p, struct sent_score score, struct recipient to, const json_t *submissions)
{
	const char *who = score.who;
	double points = score.points;
	const json_t *own = canvas_reply_find(submissions, to.field, to.id);
	if (!own) {
		warning_add(p->report->rejected, "the score of %s was not confirmed: Canvas answered for another student than "
			"the %s \"%s\"", who, to.kind, to.id);
	} else if (isnan(canvas_submission_score(own))) {
		warning_add(p->report->rejected, "the score of %s was not confirmed: Canvas shows no score", who);
	} else if (!canvas_submission_confirms(own, points)) {
		warning_add(p->report->rejected, "the score of %s was not confirmed: %.9g was sent, but Canvas shows %.9g. Check "
			"that the assignment is graded in points", who, points, canvas_submission_score(own));
	} else {
		score.user = canvas_submission_user(own);
		record(p, score, submissions);
		p->report->lowered += canvas_submission_deduction(own) > 0;
	}
}

/* Escaping leaves dots alone, and ".." would address the assignment itself. */
static bool is_addressable(struct recipient to)
{
	return *to.id && (!to.field || to.id[strspn(to.id, ".")]);
}

/* -1 and an error if no other score would be accepted either. */
static int push_one(struct platform *p, struct sent_score score, struct err *e)
{
	struct canvas *c = &p->canvas;
	const char *who = score.who;
	json_t *rejected = p->report->rejected;
	struct recipient to = recipient_of(score.person);
	if (!is_addressable(to)) {
		warning_add(rejected, "the score of %s was not sent: no Canvas ID or login is known (see --roster)", who);
		return 0;
	}
	long status = put(c, to, score.points);
	if (status == HTTP_OK || status == HTTP_CREATED) {
		json_t *submissions = canvas_reply_read(buf_as_slice(&c->body));
		int rc = json_array_size(submissions) ? 0 : canvas_fail(c, e);
		if (rc == 0)
			check_reply(p, score, to, submissions);
		json_decref(submissions);
		return rc;
	}
	if (!canvas_error_is_local(c))
		return canvas_fail(c, e);
	if (status == 0)
		warning_add(rejected, "the score of %s was not confirmed: %s", who, c->why);
	else if (status >= HTTP_SERVER_ERROR)
		warning_add(rejected, "the score of %s was not confirmed, because Canvas failed (HTTP %ld).%s", who, status,
			canvas_message(c));
	else if (status == HTTP_NOT_FOUND)
		warning_add(rejected, "the score of %s was rejected: Canvas cannot find the assignment or the %s \"%s\".%s", who,
			to.kind, to.id, canvas_message(c));
	else
		warning_add(rejected, "the score of %s was rejected (HTTP %ld): check that the assignment is published, and that "
			"the token's owner may grade this student.%s", who, status, canvas_message(c));
	return 0;
}

/* A team's members get separate requests, so a message must say which one it is about. */
static const char *label_of(struct arena *a, const struct student_result *s, const json_t *person)
{
	return identity_person(s->identity, 1) ? arena_printf(a, "%s (%s)", s->who, person_display_name(person)) : s->who;
}

static void add_name(struct buf *list, const char *name)
{
	buf_printf(list, "%s%s", list->n ? ", " : "", name);
}

static enum feedback_outcome push_page(struct platform *p, const struct class_results *r, const struct sent_score *s,
	struct err *e)
{
	struct buf page = BUF_EMPTY;
	uint64_t version = 0;
	enum feedback_outcome outcome = student_feedback_page(r, s->row, s->person, &page, &version, e) != 0 ?
		FEEDBACK_FAILED : canvas_attach_feedback(&p->canvas, s->user, buf_as_slice(&page), version, e);
	buf_done(&page);
	return outcome;
}

static void add_missing_page(json_t *names_by_reason, const char *reason, const char *who)
{
	const char *names = json_get_string(names_by_reason, reason, "");
	char *more = xasprintf("%s%s%s", names, *names ? ", " : "", who);
	json_object_set_new_nocheck(names_by_reason, reason, json_string_nocheck(more));
	free(more);
}

/* Only a score that Canvas shows gets its page. */
static void push_pages(struct platform *p, const struct class_results *r)
{
	json_t *missing = json_object(), *names;
	enum feedback_outcome outcome = FEEDBACK_FAILED;
	struct err e = { "" };
	const char *reason;
	int failures = 0;
	for (size_t i = 0; i < p->sent_n; i++) {
		const struct sent_score *s = &p->sent[i];
		if (s->overwritten || s->repeated)
			continue;
		if (!s->user) {
			add_missing_page(missing, "Canvas takes no files for anonymous submissions", s->who);
			continue;
		}
		if (failures < PAGE_FAILURES_MAX)
			outcome = push_page(p, r, s, &e);
		p->report->pages_attached += outcome == FEEDBACK_ATTACHED;
		p->report->pages_unchanged += outcome == FEEDBACK_UNCHANGED;
		p->report->pages_failed += outcome == FEEDBACK_FAILED;
		failures = outcome == FEEDBACK_ATTACHED || outcome == FEEDBACK_UNCHANGED ? 0 : failures + 1;
		if (failures)
			add_missing_page(missing, e.text, s->who);
	}
	json_object_foreach(missing, reason, names)
		warning_add(p->report->unsent, "no page was attached for %s: %s", json_string_value(names), reason);
	json_decref(missing);
}

int push_scores(const char *url, const char *token, const struct class_results *r, struct push_report *report,
	struct err *e)
{
	struct platform p = { .holders = json_object(), .report = report };
	int rc = canvas_open(&p.canvas, url, token, e);
	struct buf remaining = BUF_EMPTY, unscored = BUF_EMPTY, held = BUF_EMPTY;
	for (const struct student_result *s = r->student; s < r->student + r->n; s++) {
		bool duplicate = json_get(s->identity, "duplicate");
		if (s->assigned_n && duplicate && !json_get(s->identity, "earlier"))
			warning_add(report->rejected, "the score of %s was not sent: the student has several submissions", s->who);
		if (!duplicate && !student_recipient(r, s, 0))
			add_name(s->held ? &held : &unscored, s->who);
		for (size_t i = 0; student_recipient(r, s, i); i++) {
			const json_t *person = student_recipient(r, s, i);
			struct sent_score score = { .row = s, .person = person, .who = label_of(&p.canvas.arena, s, person),
				.points = grade_round(assignment_total(r, s->points)) };
			if (rc == 0)
				rc = push_one(&p, score, e);
			if (rc != 0)
				add_name(&remaining, score.who);
		}
	}
	if (unscored.n)
		warning_add(report->unsent, "not sent, because their work is missing or not graded: %s", buf_cstr(&unscored));
	if (held.n)
		warning_add(report->unsent, "not sent, because their scores are held back: %s", buf_cstr(&held));
	if (remaining.n)
		warning_add(report->unsent, "not sent, because of the error below: %s", buf_cstr(&remaining));
	if (rc == 0)
		push_pages(&p, r);
	buf_done(&remaining);
	buf_done(&unscored);
	buf_done(&held);
	json_decref(p.holders);
	canvas_close(&p.canvas);
	return rc;
}
