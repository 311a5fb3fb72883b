#include "grader_program.h"

#include <unistd.h>

#include "judge/play/play.h"
#include "lab_folder.h"

enum { AUDIT_PERIOD = 1000 };

struct exchange {
	const char *type;
	struct slice line;
	const json_t *reply;
	struct exchange *next;
};

/* Process-wide, like the registry. A process has one run at a time, and forks its workers while it has no grader. */
static struct {
	const struct folder_lab *lab;
	struct grader_process process;
	pid_t owner;                    /* which has started it. A live check runs in a copy of that process */
	uint64_t runs;                  /* that this grader has begun */
	int64_t left_ns;                /* of the present run's allowance */
	struct exchange *first, **last; /* in the run's arena */
} session;

void lab_folder_stop_grader(void)
{
	if (session.owner == getpid())
		grader_process_stop(&session.process);
}

[[noreturn]] void grader_session_fail(struct play *p, const char *fmt, ...)
{
	struct buf text = BUF_EMPTY;
	va_list ap;
	va_start(ap, fmt);
	buf_vprintf(&text, fmt, ap);
	va_end(ap);
	grader_process_print_errors(&session.process, &text);
	err_set(&p->err, GRADER_ERROR "%s failed, so this run has no verdict: it %s", p->lab->id, buf_cstr(&text));
	const char *why = play_text(p, "the grader program %s", buf_cstr(&text));
	buf_done(&text);
	lab_folder_stop_grader();
	if (play_is_live(p))
		play_unknown(p, why);
	play_stop_world(p);
}

static void reset_allowance(const struct play *p)
{
	session.left_ns = folder_lab_of(p->lab)->grader_ms * NS_PER_MS;
}

static void restart(struct play *p)
{
	struct err e;
	lab_folder_stop_grader();
	session.lab = folder_lab_of(p->lab);
	session.runs = 0;
	session.owner = getpid();
	struct guard *guard = play_is_live(p) ? NULL : p->spec->guard; /* the copy has closed its files */
	if (grader_process_start(&session.process, session.lab, guard, p->spec->marker, &e) != 0)
		grader_session_fail(p, "%s", e.text);
}

void grader_session_begin(struct play *p)
{
	if (!session.process.child.pid || session.lab != folder_lab_of(p->lab) || play_is_live(p))
		restart(p);
	session.runs++;
	session.process.errors.n = 0;
	session.first = NULL;
	session.last = &session.first;
	reset_allowance(p);
}

static const json_t *exchange(struct play *p, const char *type, struct slice line)
{
	struct slice text;
	struct err e;
	int64_t began_ns = clock_ns();
	int rc = grader_process_ask(&session.process, line, began_ns + session.left_ns, &text, &e);
	int64_t took_ns = clock_ns() - began_ns;
	session.left_ns -= took_ns;
	p->real_began_ns += took_ns;
	if (rc != 0)
		grader_session_fail(p, "was sent `%s`, and %s", type, e.text);
	const json_t *reply = play_keep_json(p, json_read(text, &e));
	const char *got = json_get_string(reply, "type", "");
	if (strncmp(got, type, strlen(type)) != 0 || strcmp(got + strlen(type), "_ok") != 0)
		grader_session_fail(p, "was sent `%s`, and did not reply with a JSON object of the type %s_ok: \"%s\"",
			type, type, play_quote(p, text));
	return reply;
}

const json_t *grader_session_ask(struct play *p, const char *type, struct slice line)
{
	if (p->monitor) /* the load of a live run draws requests for as long as the user likes */
		reset_allowance(p);
	struct exchange *x = arena_zero(&p->arena, sizeof *x);
	*x = (struct exchange){ .type = type, .line = line, .reply = exchange(p, type, line) };
	*session.last = x;
	session.last = &x->next;
	return x->reply;
}

void grader_session_audit(struct play *p, bool failed)
{
	bool shrinking = p->spec->skip.n > 0; /* it fails hundreds of times, and began with an audited failure */
	bool due = failed ? !shrinking : session.runs % AUDIT_PERIOD == 2;
	uint64_t runs = session.runs;
	if (play_is_live(p))
		lab_folder_stop_grader();
	if (!due || play_is_live(p))
		return;
	restart(p);
	session.runs = runs;
	reset_allowance(p);
	for (const struct exchange *x = session.first; x; x = x->next)
		if (!json_equal(x->reply, exchange(p, x->type, x->line)))
			grader_session_fail(p, "replied differently to `%s` when a new process repeated the run. It must keep no "
				"state between runs, and take its random numbers only from the seed", x->type);
}
