/* mapreduce: a distributed job that gives the same result as a sequential one.
 *
 * It follows Jeffrey Dean and Sanjay Ghemawat, MapReduce: Simplified Data Processing on Large Clusters (2004). n1 is
 * the coordinator, and the other nodes are workers. A job has two kinds of task:
 *
 * 1. Map. A worker reads one page, turns it into (word, value) pairs, and assigns each word to a partition (a
 *    `share` in the code). It keeps the pairs, and tells n1 that it has them.
 * 2. Reduce. Once every page is mapped, a worker fetches one partition from the workers that hold it, and merges the
 *    values of each word.
 *
 * n1 tracks only the tasks and the location of each page's output. It recovers from every failure by re-execution. A
 * task gives the same result each time, and only one result is used.
 *
 * - If a worker does not reply, its task is reassigned.
 * - A crashed worker's map output is lost. A reducer reports this, and n1 has those pages mapped again.
 * - If a task is slow, an idle worker runs a backup copy. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum {
	LIMIT_MS = 1000,  /* so long a task may take; after a third of it somebody else may do it, too */
	FETCH_PAGES = 16, /* so many at once: a message has a limit */
	COPIES = 2,
	NOBODY = -1
};

static void *make(size_t n)
{
	void *p = calloc(1, n);
	if (!p)
		abort();
	return p;
}

static void *grow(void *old, size_t n)
{
	void *p = realloc(old, n);
	if (!p)
		abort();
	return p;
}

static char *copy(const char *s, size_t n)
{
	char *p = make(n + 1);
	return memcpy(p, s, n);
}

/* --- words, each with how often or on which pages --- */

struct word {
	char *text;
	uint32_t hash;
	int64_t count;   /* count */
	int64_t *pages;  /* index: the first one first, each once */
	size_t pages_n;
};

struct words {
	struct word *at;
	size_t n, cap;
	uint32_t *slot;  /* 1 + place in `at`; twice as many as cap, a power of two */
};

/* All workers must find the same share for a word: FNV-1a. */
static uint32_t hash(const char *s, size_t n)
{
	uint32_t h = 2166136261;
	for (size_t i = 0; i < n; i++)
		h = (h ^ (unsigned char)s[i]) * 16777619;
	return h ^ h >> 15;
}

static uint32_t *find_slot(const struct words *w, const char *s, size_t n, uint32_t h)
{
	size_t mask = 2 * w->cap - 1, i = h & mask;
	for (; w->slot[i]; i = (i + 1) & mask) {
		const struct word *word = &w->at[w->slot[i] - 1];
		if (word->hash == h && strncmp(word->text, s, n) == 0 && !word->text[n])
			break;
	}
	return &w->slot[i];
}

static void make_room(struct words *w)
{
	if (w->n < w->cap)
		return;
	w->cap = w->cap ? 2 * w->cap : 32;
	w->at = grow(w->at, w->cap * sizeof *w->at);
	free(w->slot);
	w->slot = make(2 * w->cap * sizeof *w->slot);
	for (size_t i = 0; i < w->n; i++)
		*find_slot(w, w->at[i].text, strlen(w->at[i].text), w->at[i].hash) = (uint32_t)i + 1;
}

/* A new one has no count and no pages. */
static struct word *find_word(struct words *w, const char *s, size_t n, uint32_t h)
{
	make_room(w);
	uint32_t *slot = find_slot(w, s, n, h);
	if (!*slot) {
		w->at[w->n] = (struct word){ .text = copy(s, n), .hash = h };
		*slot = (uint32_t)++w->n;
	}
	return &w->at[*slot - 1];
}

static void add_page(struct word *w, int64_t page)
{
	size_t at = w->pages_n;
	while (at > 0 && w->pages[at - 1] > page)
		at--;
	if (at > 0 && w->pages[at - 1] == page)
		return;
	w->pages = grow(w->pages, (w->pages_n + 1) * sizeof *w->pages);
	memmove(w->pages + at + 1, w->pages + at, (w->pages_n++ - at) * sizeof *w->pages);
	w->pages[at] = page;
}

static void forget_words(struct words *w)
{
	for (size_t i = 0; i < w->n; i++) {
		free(w->at[i].text);
		free(w->at[i].pages);
	}
	free(w->at);
	free(w->slot);
	*w = (struct words){ 0 };
}

static void merge(struct words *to, const struct words *from)
{
	for (const struct word *w = from->at; w < from->at + from->n; w++) {
		struct word *sum = find_word(to, w->text, strlen(w->text), w->hash);
		sum->count += w->count;
		for (size_t i = 0; i < w->pages_n; i++)
			add_page(sum, w->pages[i]);
	}
}

/* --- words in messages: {"kalo": 7} or {"kalo": [0, 3]} --- */

static struct dlab_json as_json(struct dlab *d, const struct words *words)
{
	struct dlab_text *all = dlab_object(d);
	for (const struct word *w = words->at; w < words->at + words->n; w++) {
		if (!w->pages) {
			dlab_put_int(all, w->text, w->count);
			continue;
		}
		struct dlab_text *pages = dlab_array(d);
		for (size_t i = 0; i < w->pages_n; i++)
			dlab_put_int(pages, NULL, w->pages[i]);
		dlab_put(all, w->text, dlab_as_json(pages));
	}
	return dlab_as_json(all);
}

static void merge_json(struct dlab *d, struct words *to, struct dlab_json all)
{
	struct dlab_json key = { 0 }, value = { 0 };
	while (dlab_next_member(all, &key, &value)) {
		const char *text = dlab_string(d, key);
		size_t n = strlen(text);
		struct word *w = find_word(to, text, n, hash(text, n));
		struct dlab_json page = { 0 };
		w->count += dlab_int(value, 0);
		while (dlab_kind(value) == '[' && dlab_next(value, &page))
			add_page(w, dlab_int(page, 0));
	}
}

/* --- the node --- */

struct task {
	int copies;        /* workers that are at it */
	int64_t since_ms;  /* the last of them began */
	int64_t limit_ms;  /* each time that it took too long, it gets twice the time */
	int done_by;       /* a worker; map: it has the words */
};

struct job {
	struct job *next;
	int64_t number;
	struct dlab_msg client; /* src is ours */
	bool is_index;
	size_t pages, shares;
	struct task *task;      /* of each page, then of each share */
	struct words words;     /* those of the shares that are done */
};

struct node {
	struct dlab *d;
	/* n1's */
	struct job *jobs;       /* the first one is under way */
	int64_t number;         /* of the last one */
	int workers;
	int *order;             /* who is asked first: those that were late stand at the end */
	bool *busy;
	/* a worker's */
	int64_t mapped_job;
	struct words **mapped;  /* by page: its shares; NULL: it is not here */
	size_t mapped_n, shares;
};

/* A task that a worker has, until it answers or its time is up. */
struct given {
	struct node *n;
	int worker;
	int64_t job;
	size_t task;
	int64_t since_ms, limit_ms;
};

static const char *worker_name(const struct node *n, int worker)
{
	return dlab_node(n->d, (size_t)worker + 1);
}

/* A cell of the picture. n1 shows who has this task, and a worker what it has mapped: until it dies. Only a reduce
 * task is ever settled, since a map task may run again. */
static void show_task(struct node *n, int64_t job, const char *kind, size_t number, const char *worker, bool done)
{
	dlab_show(n->d, dlab_format(n->d, "job %d, %s", (int)job, kind), (struct dlab_cell){ .at = (int64_t)number,
		.text = worker, .owner = worker, .settled = done && strcmp(kind, "map") != 0 });
}

static struct dlab_msg keep_client(const struct dlab_msg *m)
{
	return (struct dlab_msg){ .src = copy(m->src, strlen(m->src)), .msg_id = m->msg_id };
}

static void answer(struct node *n, struct dlab_msg *client, struct dlab_text *body)
{
	dlab_reply(n->d, client, body);
	free((char *)(uintptr_t)client->src);
}

/* --- n1: who does what --- */

static void give_work(struct node *);

static void show(struct node *n, const struct job *j, size_t task, int worker, bool done)
{
	bool map = task < j->pages;
	show_task(n, j->number, map ? "map" : "reduce", map ? task : task - j->pages, worker_name(n, worker), done);
}

static void end_job(struct node *n)
{
	struct job *j = n->jobs;
	struct dlab_text *body = dlab_body(n->d, j->is_index ? "index_ok" : "count_ok");
	dlab_put(body, "words", as_json(n->d, &j->words));
	answer(n, &j->client, body);
	n->jobs = j->next;
	forget_words(&j->words);
	free(j->task);
	free(j);
}

/* What that worker had mapped is gone. */
static void lose(struct job *j, int worker)
{
	for (size_t i = 0; i < j->pages; i++)
		if (j->task[i].done_by == worker)
			j->task[i].done_by = NOBODY;
}

static void put_last(struct node *n, int worker)
{
	int i = 0;
	while (n->order[i] != worker)
		i++;
	memmove(n->order + i, n->order + i + 1, (size_t)(n->workers - i - 1) * sizeof *n->order);
	n->order[n->workers - 1] = worker;
}

static void finish(struct node *n, const struct given *g, struct dlab_json body)
{
	struct job *j = n->jobs;
	struct task *t = &j->task[g->task];
	int64_t lost = dlab_int(dlab_get(body, "lost"), NOBODY);
	if (lost != NOBODY) {
		lose(j, (int)lost);
	} else if (t->done_by == NOBODY) {
		t->done_by = g->worker;
		merge_json(n->d, &j->words, dlab_get(body, "words"));
		show(n, j, g->task, g->worker, true);
	}
	size_t done = j->pages;
	while (done < j->pages + j->shares && j->task[done].done_by != NOBODY)
		done++;
	if (done == j->pages + j->shares)
		end_job(n);
}

/* The attempt or one of its fetches timed out, so later attempts get twice its limit. Doubling the task's current limit
 * instead, or after a quick failure, would let the limit grow much faster than an outage lasts. */
static void extend_limit(struct task *t, const struct given *g, int64_t now_ms)
{
	if (now_ms - g->since_ms >= g->limit_ms / 2 && t->limit_ms < 2 * g->limit_ms)
		t->limit_ms = 2 * g->limit_ms;
}

static void took(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct given *g = arg;
	struct node *n = g->n;
	bool late = strcmp(m->type, "error") == 0, current = n->jobs && n->jobs->number == g->job;
	n->busy[g->worker] = false;
	if (current) {
		struct task *t = &n->jobs->task[g->task];
		t->copies--;
		if (late || dlab_kind(dlab_get(m->body, "lost")) == '0')
			extend_limit(t, g, dlab_now(d));
	}
	if (late)
		put_last(n, g->worker);
	else if (current)
		finish(n, g, m->body);
	free(g);
	give_work(n);
}

/* Workers, and which pages each of them has. */
static struct dlab_json places(const struct node *n, const struct job *j)
{
	struct dlab_text *all = dlab_array(n->d);
	for (int worker = 0; worker < n->workers; worker++) {
		struct dlab_text *pages = dlab_array(n->d);
		for (size_t i = 0; i < j->pages; i++)
			if (j->task[i].done_by == worker)
				dlab_put_int(pages, NULL, (int64_t)i);
		dlab_put(all, NULL, dlab_as_json(pages));
	}
	return dlab_as_json(all);
}

static void give(struct node *n, int worker, size_t task)
{
	struct job *j = n->jobs;
	struct given *g = make(sizeof *g);
	bool map = task < j->pages;
	*g = (struct given){ n, worker, j->number, task, dlab_now(n->d), j->task[task].limit_ms };
	j->task[task].copies++;
	j->task[task].since_ms = dlab_now(n->d);
	n->busy[worker] = true;
	show(n, j, task, worker, false);
	struct dlab_text *body = dlab_body(n->d, map ? "map" : "reduce");
	dlab_put_int(body, "job", j->number);
	dlab_put_int(body, "number", (int64_t)(map ? task : task - j->pages));
	dlab_put_int(body, "limit", j->task[task].limit_ms);
	if (map) {
		dlab_put_bool(body, "index", j->is_index);
		dlab_put_int(body, "shares", (int64_t)j->shares);
	} else {
		dlab_put(body, "where", places(n, j));
	}
	dlab_rpc(n->d, worker_name(n, worker), body, took, g, j->task[task].limit_ms);
}

/* An open task that nobody has; else one that takes long, and has no backup; else -1. Reducers need all pages: they
 * begin when the last one is mapped. */
static int64_t choose(const struct node *n, const struct job *j)
{
	int64_t late = -1;
	bool open = false;
	for (size_t i = 0; i < j->pages + j->shares && !(open && i >= j->pages); i++) {
		const struct task *t = &j->task[i];
		if (t->done_by != NOBODY)
			continue;
		open = true;
		if (!t->copies)
			return (int64_t)i;
		if (late < 0 && t->copies < COPIES && dlab_now(n->d) >= t->since_ms + t->limit_ms / 3)
			late = (int64_t)i;
	}
	return late;
}

static void look_for_late(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d, (void)m;
	give_work(arg);
}

static void give_work(struct node *n)
{
	for (int i = 0; i < n->workers && n->jobs; i++) {
		int worker = n->order[i];
		int64_t task = n->busy[worker] ? -1 : choose(n, n->jobs);
		if (task >= 0)
			give(n, worker, (size_t)task);
	}
	if (n->jobs)
		dlab_timer(n->d, "look for late tasks", LIMIT_MS / 6, look_for_late, n);
}

static void on_job(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	int64_t pages = dlab_int(dlab_get(m->body, "pages"), 0);
	if (pages < 1) {
		dlab_reply_error(d, m, 12, "invalid number of pages");
		return;
	}
	struct job *j = make(sizeof *j), **end = &n->jobs;
	*j = (struct job){ .number = ++n->number, .client = keep_client(m), .is_index = strcmp(m->type, "index") == 0,
		.pages = (size_t)pages, .shares = (size_t)n->workers };
	j->task = make((j->pages + j->shares) * sizeof *j->task);
	for (size_t i = 0; i < j->pages + j->shares; i++)
		j->task[i] = (struct task){ .limit_ms = LIMIT_MS, .done_by = NOBODY };
	while (*end)
		end = &(*end)->next;
	*end = j;
	give_work(n);
}

/* --- a worker: map --- */

struct reading {
	struct node *n;
	struct dlab_msg client;
	int64_t job;
	size_t page, shares;
	bool is_index;
};

static void forget_pages(struct node *n)
{
	for (size_t i = 0; i < n->mapped_n; i++) {
		for (size_t k = 0; n->mapped[i] && k < n->shares; k++)
			forget_words(&n->mapped[i][k]);
		free(n->mapped[i]);
	}
	free(n->mapped);
	n->mapped = NULL;
	n->mapped_n = 0;
}

/* Room for the words of a page; NULL: they are here already, or are for a job that is over. */
static struct words *make_shares(struct node *n, const struct reading *r)
{
	if (r->job > n->mapped_job) {
		forget_pages(n);
		n->mapped_job = r->job;
		n->shares = r->shares;
	}
	if (r->job < n->mapped_job || (r->page < n->mapped_n && n->mapped[r->page]))
		return NULL;
	if (r->page >= n->mapped_n) {
		size_t more = 2 * r->page + 16;
		n->mapped = grow(n->mapped, more * sizeof *n->mapped);
		memset(n->mapped + n->mapped_n, 0, (more - n->mapped_n) * sizeof *n->mapped);
		n->mapped_n = more;
	}
	return n->mapped[r->page] = make(n->shares * sizeof **n->mapped);
}

static void take_apart(const char *text, const struct reading *r, struct words *shares)
{
	static const char gap[] = " \n\r\t";
	for (text += strspn(text, gap); *text; text += strspn(text, gap)) {
		size_t n = strcspn(text, gap);
		uint32_t h = hash(text, n);
		struct word *w = find_word(&shares[h % r->shares], text, n, h);
		if (r->is_index)
			add_page(w, (int64_t)r->page);
		else
			w->count++;
		text += n;
	}
}

static void on_page(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct reading *r = arg;
	const char *text = dlab_string(d, dlab_get(m->body, "value"));
	struct words *shares = text ? make_shares(r->n, r) : NULL;
	if (shares)
		take_apart(text, r, shares);
	if (shares)
		show_task(r->n, r->job, "map", r->page, dlab_node_id(d), false);
	if (text)
		answer(r->n, &r->client, dlab_body(d, "map_ok"));
	else
		free((char *)(uintptr_t)r->client.src); /* n1 gives the page to somebody else */
	free(r);
}

static void on_map(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct reading *r = make(sizeof *r);
	*r = (struct reading){ .n = arg, .client = keep_client(m), .job = dlab_int(dlab_get(m->body, "job"), 0),
		.page = (size_t)dlab_int(dlab_get(m->body, "number"), 0), .shares = (size_t)dlab_int(dlab_get(m->body, "shares"), 1),
		.is_index = dlab_bool(dlab_get(m->body, "index")) };
	struct dlab_text *body = dlab_body(d, "read");
	dlab_put_string(body, "key", dlab_format(d, "page-%d", (int)r->page));
	dlab_rpc(d, "lin-kv", body, on_page, r, dlab_int(dlab_get(m->body, "limit"), LIMIT_MS));
}

/* --- a worker: reduce --- */

struct reduction {
	struct node *n;
	struct dlab_msg client;
	int missing;       /* answers, and one for the questions that are still to be asked */
	int64_t lost;      /* a worker that has not given its words; NOBODY: none */
	struct words words;
};

struct question {
	struct reduction *r;
	int worker;
};

/* The words of some pages, put together; false: they are not here. After a restart nothing is. */
static bool find_share(const struct node *n, int64_t job, size_t share, struct dlab_json pages, struct words *sum)
{
	struct dlab_json page = { 0 };
	while (dlab_next(pages, &page)) {
		size_t i = (size_t)dlab_int(page, 0);
		if (job != n->mapped_job || i >= n->mapped_n || !n->mapped[i])
			return false;
		merge(sum, &n->mapped[i][share]);
	}
	return true;
}

static void on_fetch(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct words sum = { 0 };
	bool here = find_share(arg, dlab_int(dlab_get(m->body, "job"), 0), (size_t)dlab_int(dlab_get(m->body, "share"), 0),
		dlab_get(m->body, "pages"), &sum);
	struct dlab_text *body = dlab_body(d, "fetch_ok");
	if (here) {
		dlab_put(body, "words", as_json(d, &sum));
		dlab_reply(d, m, body);
	} else {
		dlab_reply_error(d, m, 20, "map output not found");
	}
	forget_words(&sum);
}

static void end_question(struct reduction *r)
{
	if (--r->missing > 0)
		return;
	struct dlab_text *body = dlab_body(r->n->d, "reduce_ok");
	if (r->lost == NOBODY)
		dlab_put(body, "words", as_json(r->n->d, &r->words));
	else
		dlab_put_int(body, "lost", r->lost);
	answer(r->n, &r->client, body);
	forget_words(&r->words);
	free(r);
}

static void on_fetched(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct question *q = arg;
	struct reduction *r = q->r;
	if (strcmp(m->type, "fetch_ok") == 0)
		merge_json(d, &r->words, dlab_get(m->body, "words"));
	else
		r->lost = q->worker;
	free(q);
	end_question(r);
}

static void ask(struct reduction *r, int worker, const struct dlab_msg *m, struct dlab_json pages)
{
	struct node *n = r->n;
	struct dlab_json job = dlab_get(m->body, "job"), share = dlab_get(m->body, "number");
	if (strcmp(worker_name(n, worker), dlab_node_id(n->d)) == 0) { /* that needs no message */
		if (!find_share(n, dlab_int(job, 0), (size_t)dlab_int(share, 0), pages, &r->words))
			r->lost = worker;
		return;
	}
	struct question *q = make(sizeof *q);
	*q = (struct question){ r, worker };
	struct dlab_text *body = dlab_body(n->d, "fetch");
	dlab_put(body, "job", job);
	dlab_put(body, "share", share);
	dlab_put(body, "pages", pages);
	r->missing++;
	dlab_rpc(n->d, worker_name(n, worker), body, on_fetched, q, dlab_int(dlab_get(m->body, "limit"), LIMIT_MS) / 2);
}

static void on_reduce(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct reduction *r = make(sizeof *r);
	struct dlab_json all = dlab_get(m->body, "where"), pages = { 0 };
	*r = (struct reduction){ .n = arg, .client = keep_client(m), .missing = 1, .lost = NOBODY };
	for (int worker = 0; dlab_next(all, &pages); worker++) {
		struct dlab_json page = { 0 };
		bool more = dlab_next(pages, &page);
		while (more) {
			struct dlab_text *some = dlab_array(d);
			for (int i = 0; more && i < FETCH_PAGES; i++, more = dlab_next(pages, &page))
				dlab_put(some, NULL, page);
			ask(r, worker, m, dlab_as_json(some));
		}
	}
	end_question(r);
}

/* --- */

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)m;
	n->workers = (int)dlab_node_count(d) - 1;
	n->order = make((size_t)(n->workers + 1) * sizeof *n->order);
	n->busy = make((size_t)(n->workers + 1) * sizeof *n->busy);
	for (int i = 0; i < n->workers; i++)
		n->order[i] = i;
}

int main(void)
{
	static struct node n;
	static const struct {
		const char *type;
		dlab_handler *handler;
	} on[] = {
		{ "init", on_init }, { "count", on_job }, { "index", on_job }, { "map", on_map }, { "reduce", on_reduce },
		{ "fetch", on_fetch },
	};
	n.d = dlab_new();
	for (size_t i = 0; i < sizeof on / sizeof on[0]; i++)
		dlab_on(n.d, on[i].type, on[i].handler, &n);
	return dlab_run(n.d);
}
