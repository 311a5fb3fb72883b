#include "push.h"

#include <math.h>
#include <stdlib.h>
#include <strings.h>

#include "grade/canvas/canvas.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "student_pages.h"

enum { PAGE_FAILURES_MAX = 3 /* students in a row; then the cause is probably the server */ };

/* A score that Canvas has confirmed. */
struct sent_score {
	const struct push_target *to;
	int64_t user;    /* 0 if it is unknown */
	json_t *reached; /* owned; the submissions that got the score */
	bool overwritten, repeated; /* a later request gave the student another score, or the same */
};

struct platform {
	struct push_plan *plan;
	struct canvas *canvas;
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

int push_check_url(const char *url, struct err *e)
{
	bool is_http = !strncasecmp(url, "https://", strlen("https://")) || !strncasecmp(url, "http://", strlen("http://"));
	if (!is_http)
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

static long put(struct canvas *c, struct canvas_address who, double points)
{
	struct buf form = BUF_EMPTY;
	buf_str(&form, "submission[posted_grade]=");
	grade_print(&form, points);
	buf_str(&form, "&prefer_points_over_scheme=true"); /* or "3" could mean the grade 3 of a grading scheme */
	long status = canvas_send(c, (struct canvas_request){ .method = "PUT", .form = buf_cstr(&form),
		.url = canvas_address_url(c, who) });
	buf_done(&form);
	return status;
}

/* Two submissions may reach one student, by different IDs or through a group in Canvas. The later score remains. */
static void record(struct platform *p, struct sent_score score)
{
	const json_t *submissions = score.reached;
	struct arena *a = &p->canvas->arena;
	p->sent = arena_room(a, p->sent, p->sent_n, &p->sent_cap, sizeof *p->sent);
	p->report->sent++;
	json_t *submission;
	list_foreach(submissions, submission) {
		int64_t id = canvas_id(submission, "user_id");
		const char *user = arena_printf(a, "%lld", (long long)id);
		size_t at = (size_t)json_get_int(p->holders, user, (int64_t)p->sent_n);
		struct sent_score *earlier = at < p->sent_n ? &p->sent[at] : NULL;
		if (earlier && !earlier->overwritten && earlier->to->points != score.to->points) {
			warning_add(p->report->rejected, "the score of %s was overwritten by that of %s: in Canvas they are the same "
				"student or group", earlier->to->who, score.to->who);
			earlier->overwritten = true;
			p->report->sent--;
		}
		if (id)
			record_set_int(p->holders, user, (json_int_t)p->sent_n);
	}
	for (size_t i = 0; score.user && i < p->sent_n; i++)
		p->sent[i].repeated |= p->sent[i].user == score.user;
	p->sent[p->sent_n++] = score;
}

/* The reply is about several students. */
static bool is_shared(const json_t *submissions)
{
	int64_t first = canvas_id(json_array_get(submissions, 0), "user_id");
	for (size_t i = 1; i < json_array_size(submissions); i++)
		if (canvas_id(json_array_get(submissions, i), "user_id") != first)
			return true;
	return false;
}

static void check_reply(struct platform *p, const struct push_target *target, json_t *submissions)
{
	const char *who = target->who;
	double points = target->points;
	const struct canvas_address to = target->address;
	const json_t *own = to.field || !target->user ? canvas_reply_find(submissions, to.field, to.id) :
		canvas_reply_find(submissions, "user_id", arena_printf(&p->canvas->arena, "%lld", (long long)target->user));
	if (!own) {
		warning_add(p->report->rejected, "the score of %s was not confirmed: Canvas answered for another student than "
			"the %s \"%s\"", who, to.kind, to.id);
	} else if (isnan(canvas_submission_score(own))) {
		warning_add(p->report->rejected, "the score of %s was not confirmed: Canvas shows no score", who);
	} else if (!canvas_submission_confirms(own, points)) {
		warning_add(p->report->rejected, "the score of %s was not confirmed: %.9g was sent, but Canvas shows %.9g. Check "
			"that the assignment is graded in points", who, points, canvas_submission_score(own));
	} else {
		int64_t user = to.field || !is_shared(submissions) ? canvas_id(own, "user_id") : 0;
		record(p, (struct sent_score){ target, target->user ? target->user : user,
			.reached = json_incref(submissions) });
		p->report->hidden += json_is_null(json_get(own, "posted_at"));
		p->report->lowered += canvas_submission_deduction(own) > 0;
	}
}

/* -1 and an error if no other score would be accepted either. */
static int push_one(struct platform *p, const struct push_target *target, struct err *e)
{
	struct canvas *c = p->canvas;
	const char *who = target->who;
	json_t *rejected = p->report->rejected;
	const struct canvas_address to = target->address;
	if (!*to.id) {
		warning_add(rejected, "the score of %s was not sent: no Canvas ID or login is known (see --roster)", who);
		return 0;
	}
	long status = put(c, to, target->points);
	if (status == HTTP_OK || status == HTTP_CREATED) {
		json_t *submissions = canvas_reply_read(buf_as_slice(&c->body));
		int rc = json_array_size(submissions) ? 0 : canvas_fail(c, e);
		if (rc == 0)
			check_reply(p, target, submissions);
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
	else if (record_is(p->plan->assignment.settings, "moderated_grading"))
		warning_add(rejected, "the score of %s was rejected (HTTP %ld): the assignment is moderated, so Canvas takes no "
			"scores until its grades are released.%s", who, status, canvas_message(c));
	else
		warning_add(rejected, "the score of %s was rejected (HTTP %ld): check that the grading period is open, and that "
			"the token's owner may grade this student.%s", who, status, canvas_message(c));
	return 0;
}

/* Unless `group` is NULL, the page has that name, and no member's. */
static int write_page(struct platform *p, const struct push_target *t, const char *group, struct buf *html,
	uint64_t *version, struct err *e)
{
	json_t *title = json_object();
	person_set(title, "name", group && *group ? group : "Your group");
	int rc = student_feedback_page(p->plan->results, t->row, group ? title : t->person, html, version, e);
	json_decref(title);
	return rc;
}

static bool is_reached(const struct sent_score *s, const struct push_target *other)
{
	for (size_t i = 0; other->user && i < json_array_size(s->reached); i++)
		if (canvas_id(json_array_get(s->reached, i), "user_id") == other->user)
			return true;
	return false;
}

static int64_t page_attempt(const struct push_target *t)
{
	return t->attempt ? t->attempt : json_get_int(t->submission, "attempt", 1);
}

/* A comment for a group reaches its excused members too. So all must have the same page, without personal reasons.
 * It also has one attempt's number, which Canvas refuses for a member who has made fewer attempts.
 * Returns the group's first target, or NULL if each member gets their own page. */
static const struct push_target *sharing_group(struct platform *p, const struct sent_score *s)
{
	const struct push_target *first = NULL;
	uint64_t versions[2] = { 0 };
	if (!is_shared(s->reached) && !(s->to->group && canvas_grades_groups_together(&p->plan->assignment)))
		return NULL;
	targets_foreach(p->plan, t) {
		struct buf html = BUF_EMPTY;
		if (t != s->to && !is_reached(s, t) && !(t->group && t->group == s->to->group))
			continue;
		bool same = t->row && (!first || page_attempt(t) == page_attempt(first)) && ((first && t->row == first->row) ||
			(write_page(p, t, "", &html, &versions[first != NULL], &(struct err){ "" }) == 0 &&
			(!first || versions[0] == versions[1])));
		buf_done(&html);
		if (!same)
			return NULL;
		first = first ? first : t;
	}
	return first;
}

/* `attached` has the groups that got a page in this push, which their other members then find in place. */
static enum feedback_outcome push_page(struct platform *p, const struct sent_score *s, json_t *attached, struct err *e)
{
	const struct push_target *group = sharing_group(p, s), *t = group ? group : s->to;
	const char *name = canvas_group_name(&p->plan->assignment, t->submission);
	struct canvas_page page = { .user = s->user, .attempt = t->attempt, .for_group = group, .points = t->points };
	struct buf html = BUF_EMPTY;
	enum feedback_outcome outcome = FEEDBACK_FAILED;
	if (write_page(p, t, group || !t->person ? name : NULL, &html, &page.version, e) == 0) {
		page.html = buf_as_slice(&html);
		outcome = canvas_attach_feedback(&p->plan->assignment, &page, e);
	}
	buf_done(&html);
	if (group && outcome == FEEDBACK_ATTACHED)
		keys_add(attached, group->who);
	return group && outcome == FEEDBACK_UNCHANGED && json_get(attached, group->who) ? FEEDBACK_ATTACHED : outcome;
}

static void add_missing_page(json_t *names_by_reason, const char *reason, const char *who)
{
	const char *names = json_text(names_by_reason, reason);
	char *more = xasprintf("%s%s%s", names, *names ? ", " : "", who);
	record_set_text(names_by_reason, reason, more);
	free(more);
}

/* Only a score that Canvas shows gets its page. */
static void push_pages(struct platform *p)
{
	json_t *missing = json_object(), *attached = json_object(), *names;
	enum feedback_outcome outcome = FEEDBACK_FAILED;
	struct err e = { "" };
	const char *reason;
	int failures = 0;
	for (size_t i = 0; i < p->sent_n; i++) {
		const struct sent_score *s = &p->sent[i];
		if (s->overwritten || s->repeated)
			continue;
		if (!s->user) {
			add_missing_page(missing, "Canvas does not say whose submission it is", s->to->who);
			continue;
		}
		if (failures < PAGE_FAILURES_MAX)
			outcome = push_page(p, s, attached, &e);
		p->report->pages_attached += outcome == FEEDBACK_ATTACHED;
		p->report->pages_unchanged += outcome == FEEDBACK_UNCHANGED;
		p->report->pages_failed += outcome == FEEDBACK_FAILED;
		failures = outcome == FEEDBACK_ATTACHED || outcome == FEEDBACK_UNCHANGED ? 0 : failures + 1;
		if (failures)
			add_missing_page(missing, e.text, s->to->who);
	}
	json_object_foreach(missing, reason, names)
		warning_add(p->report->unsent, "no page was attached for %s: %s", json_string_value(names), reason);
	json_decref(missing);
	json_decref(attached);
}

/* Canvas adds and deletes a group's comment for all who share it. So after a student has changed groups, their page
 * may have given others a second one, or removed that of their former group. */
static void check_group_pages(struct platform *p)
{
	struct push_report *first = p->report, again = { .unsent = json_array() };
	p->report = &again;
	push_pages(p);
	p->report = first;
	if (again.pages_failed && !first->pages_failed) {
		first->pages_failed = again.pages_failed;
		json_array_extend(first->unsent, again.unsent);
	}
	json_decref(again.unsent);
}

int push_scores(struct push_plan *plan, struct push_report *report, struct err *e)
{
	struct platform p = { .plan = plan, .canvas = &plan->assignment.canvas, .holders = json_object(),
		.report = report };
	struct buf remaining = BUF_EMPTY;
	int rc = *plan->error.text ? err_set(e, "%s", plan->error.text) : 0;
	targets_foreach(plan, t) {
		if (!push_target_is_ready(plan, t))
			continue;
		size_t before = p.sent_n;
		if (rc == 0)
			rc = push_one(&p, t, e);
		if (rc != 0)
			buf_printf(&remaining, "%s%s", remaining.n ? ", " : "", t->who);
		if (rc == 0 && p.sent_n && !before)
			rc = push_plan_remember_address(plan, e);
	}
	if (remaining.n)
		warning_add(report->unsent, "not sent, because of the error below: %s", buf_cstr(&remaining));
	if (rc == 0)
		push_pages(&p);
	if (rc == 0 && report->pages_attached && canvas_has_groups(&plan->assignment))
		check_group_pages(&p);
	for (size_t i = 0; i < p.sent_n; i++)
		json_decref(p.sent[i].reached);
	buf_done(&remaining);
	json_decref(p.holders);
	return rc;
}
