/* store_write.c - the half of store.h that follows a trace from a thread of its own.
 *
 * The writer sleeps until enough events are there or a quarter of a second has passed, and writes what is
 * there in transactions. Its connection is used by one thread at a time: `using_db` says whose turn it is. The first
 * failure is remembered and ends the writing; the run never waits for the disk, except in store_finish. */
#include "db_file.h"
#include "store.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/build_id.h"
#include "base/owner.h"
#include "store_meta.h"
#include "store_tables.h"

enum {
	BATCH = 2000,     /* rows in a transaction, and the number of events that wakes the writer */
	LATENCY_MS = 250, /* unless somebody is in a hurry */
	ROWS = 8          /* rows of one INSERT: a third of its cost is its beginning and end */
};

/* Made when the run is over: in an index that is kept up, every event would cost half as much again. */
static const char INDEX_SQL[] = "CREATE INDEX events_by_lane ON events(lane, t)";

#define EVENT_ROW "(?,?,?,?,?,?,?,?,?,?,?,?,?,?)"
static const char INSERT_EVENT[] = "INSERT INTO events VALUES" EVENT_ROW;
static const char INSERT_EVENTS[] = "INSERT INTO events VALUES" EVENT_ROW "," EVENT_ROW "," EVENT_ROW "," EVENT_ROW ","
	EVENT_ROW "," EVENT_ROW "," EVENT_ROW "," EVENT_ROW; /* ROWS times */
static const char INSERT_OP[] = "INSERT INTO ops VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)";

enum ending { GOES_ON, DRAIN, DROP };

struct store {
	const struct trace *trace; /* borrowed */
	char *path;                /* owned */
	sqlite3 *db;               /* owned; for whom has using_db */
	sqlite3_stmt *insert_event, *insert_events, *insert_type, *insert_meta; /* owned */
	pthread_t thread;
	pthread_mutex_t using_db, sleeping;
	pthread_cond_t wake;
	_Atomic bool asleep;
	_Atomic int ending;        /* enum ending */
	_Atomic int latency_ms;    /* the longest that an event waits for its transaction */
	_Atomic uint64_t taken;    /* events that are committed */
	uint16_t types;            /* types that are written */
	const uint32_t *clock[LANES_MAX]; /* by lane: the last one that was written; borrowed from the trace */
	unsigned char clock_text[ROWS][LANES_MAX * VARINT_MAX]; /* of the rows that are bound */
	_Atomic bool failed;
	struct err failure;        /* the first one; set before `failed` */
};

/* SQLite says "disk I/O error" where the system knows better; errno was 0 when the call began. */
static void store_failed(struct store *s)
{
	int system = errno, code = sqlite3_errcode(s->db);
	if (s->failed)
		return;
	bool of_system = system != 0 && ((code & 0xff) == SQLITE_IOERR || (code & 0xff) == SQLITE_CANTOPEN);
	err_set(&s->failure, "cannot write the run to %s: %s", s->path, of_system ? strerror(system) : sqlite3_errmsg(s->db));
	s->failed = true;
	if (!sqlite3_get_autocommit(s->db))
		sqlite3_exec(s->db, "ROLLBACK", NULL, NULL, NULL);
}

static bool run_sql(struct store *s, const char *sql)
{
	errno = 0;
	if (!s->failed && sqlite3_exec(s->db, sql, NULL, NULL, NULL) != SQLITE_OK)
		store_failed(s);
	return !s->failed;
}

static sqlite3_stmt *prepare(struct store *s, const char *sql)
{
	sqlite3_stmt *q = NULL;
	if (!s->failed && sqlite3_prepare_v3(s->db, sql, -1, SQLITE_PREPARE_PERSISTENT, &q, NULL) != SQLITE_OK)
		store_failed(s);
	return q;
}

/* Runs a statement that gives no rows and makes it ready for the next ones. */
static bool step(struct store *s, sqlite3_stmt *q)
{
	if (s->failed)
		return false;
	errno = 0;
	if (sqlite3_step(q) != SQLITE_DONE)
		store_failed(s);
	sqlite3_reset(q);
	return !s->failed;
}

/* Text where it is text for every reader, else a blob; NULL when empty. It is borrowed until the step. */
static void bind_slice(sqlite3_stmt *q, int column, struct slice text, bool known_utf8)
{
	if (text.n == 0)
		sqlite3_bind_null(q, column + 1);
	else if (known_utf8 || (!memchr(text.s, '\0', text.n) && slice_utf8(text)))
		sqlite3_bind_text64(q, column + 1, text.s, text.n, SQLITE_STATIC, SQLITE_UTF8);
	else
		sqlite3_bind_blob64(q, column + 1, text.s, text.n, SQLITE_STATIC);
}

static void write_pair(struct store *s, const char *key, struct slice value)
{
	if (s->failed)
		return;
	store_bind_cstr(s->insert_meta, 0, key);
	sqlite3_bind_text64(s->insert_meta, 2, value.s ? value.s : "", value.n, SQLITE_STATIC, SQLITE_UTF8);
	step(s, s->insert_meta);
}

static void write_number(struct store *s, const char *key, uint64_t value)
{
	char text[24];
	snprintf(text, sizeof text, "%llu", (unsigned long long)value);
	write_pair(s, key, slice_of(text));
}

static void write_hash(struct store *s, const char *key, uint64_t value)
{
	char text[24];
	snprintf(text, sizeof text, "%016llx", (unsigned long long)value);
	write_pair(s, key, slice_of(text));
}

static void write_pairs(struct store *s, const struct store_pair *pairs, size_t n)
{
	for (size_t i = 0; i < n; i++)
		write_pair(s, pairs[i].key, pairs[i].value);
}

/* A row (id, name, third) of one of the small tables of names. */
static void write_name(struct store *s, sqlite3_stmt *q, int id, const char *name, const char *third)
{
	sqlite3_bind_int(q, 1, id);
	store_bind_cstr(q, 1, name);
	if (third)
		store_bind_cstr(q, 2, third);
	step(s, q);
}

static void write_node_names(struct store *s)
{
	const struct lanes *l = trace_lanes(s->trace);
	struct buf names = BUF_EMPTY;
	for (int node = 0; l->has_own_names && node < l->nodes; node++)
		buf_printf(&names, "%s%s", node ? "," : "", lane_name(l, node));
	if (names.n)
		write_pair(s, STORE_NODE_NAMES, buf_as_slice(&names));
	buf_done(&names);
}

static void write_lanes(struct store *s)
{
	const struct lanes *l = trace_lanes(s->trace);
	sqlite3_stmt *q = prepare(s, "INSERT INTO lanes VALUES(?,?,?)");
	for (int i = 0; i < lanes_count(l) && !s->failed; i++)
		write_name(s, q, i, lane_name(l, i),
			lane_is_node(l, i) ? "node" : lane_is_service(l, i) ? "service" : "client");
	if (!s->failed)
		write_name(s, q, LANE_DLAB, "dlab", "dlab");
	sqlite3_finalize(q);
}

static void write_kinds(struct store *s)
{
	sqlite3_stmt *q = prepare(s, "INSERT INTO kinds VALUES(?,?,?)");
	for (int i = 0; i < EVENT_KIND_COUNT && !s->failed; i++)
		write_name(s, q, i, event_kind_name(i), event_kind_meaning(i));
	sqlite3_finalize(q);
	q = prepare(s, "INSERT INTO statuses VALUES(?,?)");
	for (int i = OP_PENDING; i <= OP_SKIPPED && !s->failed; i++)
		write_name(s, q, i, op_status_name(i), NULL);
	sqlite3_finalize(q);
}

static void write_reasons(struct store *s, int kind, int count, const char *(*text_of)(int))
{
	sqlite3_stmt *q = prepare(s, "INSERT INTO reasons VALUES(?,?,?)");
	for (int i = 0; i < count && !s->failed; i++) {
		sqlite3_bind_int(q, 1, kind);
		sqlite3_bind_int(q, 2, i);
		store_bind_cstr(q, 2, text_of(i));
		step(s, q);
	}
	sqlite3_finalize(q);
}

/* The tables are made before the file goes over to WAL, so that the file alone already says what it is. */
static void write_tables(struct store *s)
{
	run_sql(s, "PRAGMA synchronous=OFF");
	run_sql(s, "PRAGMA journal_mode=MEMORY");
	run_sql(s, "BEGIN");
	char sql[80];
	snprintf(sql, sizeof sql, "PRAGMA application_id=%d; PRAGMA user_version=%d", STORE_APPLICATION_ID, STORE_VERSION);
	run_sql(s, sql);
	for (size_t i = 0; i < STORE_TABLES; i++)
		run_sql(s, store_tables[i].sql);
	write_lanes(s);
	write_kinds(s);
	write_reasons(s, EVENT_DROP, DROP_COUNT, drop_name);
	write_reasons(s, EVENT_BAD, BAD_COUNT, bad_name);
	s->insert_event = prepare(s, INSERT_EVENT);
	s->insert_events = prepare(s, INSERT_EVENTS);
	s->insert_type = prepare(s, "INSERT INTO types VALUES(?,?)");
	s->insert_meta = prepare(s, "INSERT INTO meta VALUES(?,?) ON CONFLICT(key) DO UPDATE SET value = excluded.value");
	write_pair(s, STORE_STATE, SLICE("running"));
	char writer[OWNER_MAX];
	owner_print(writer);
	write_pair(s, STORE_WRITER, slice_of(writer));
	write_pair(s, STORE_DLAB, SLICE(DLAB_VERSION));
	write_pair(s, STORE_BUILD, slice_of(build_id()));
	write_pair(s, STORE_CREDENTIALS, SLICE("hidden"));
	write_number(s, STORE_NODES, (uint64_t)trace_lanes(s->trace)->nodes);
	write_number(s, STORE_FIRST, (uint64_t)trace_lanes(s->trace)->first);
	write_node_names(s);
	run_sql(s, "COMMIT");
	run_sql(s, db_journal_sql(s->path));
}

/* Returns 0, or -1 and errno when one is there and stays. */
static int delete_journals(const char *path)
{
	static const char *const ends[] = { "-wal", "-shm", "-journal" };
	int result = 0;
	for (size_t i = 0; i < ARRAY_LEN(ends) && result == 0; i++) {
		char *name = xasprintf("%s%s", path, ends[i]);
		if (unlink(name) != 0 && errno != ENOENT)
			result = -1;
		free(name);
	}
	return result;
}

static int delete_files(const char *path)
{
	return unlink(path) != 0 && errno != ENOENT ? -1 : delete_journals(path);
}

int store_rename(const char *from, const char *to, struct err *e)
{
	if (delete_journals(to) != 0 || rename(from, to) != 0)
		return err_errno(e, "cannot rename the run file to %s", to);
	return 0;
}

static size_t varint_put(unsigned char *out, uint32_t v)
{
	size_t n = 0;
	for (; v >= 0x80; v >>= 7)
		out[n++] = (unsigned char)(v | 0x80);
	out[n++] = (unsigned char)v;
	return n;
}

/* Binds the clock when it is another than at the lane's last event. */
static void bind_clock(struct store *s, sqlite3_stmt *q, int row, const struct event *e, int lane)
{
	uint32_t clock[LANES_MAX];
	int column = row * COLUMNS + C_CLOCK + 1;
	if (lane < 0 || !e->clock || e->clock == s->clock[lane] || !trace_clock(s->trace, e, clock)) {
		sqlite3_bind_null(q, column);
		return;
	}
	s->clock[lane] = e->clock;
	int count = lanes_count(trace_lanes(s->trace));
	while (count > 0 && clock[count - 1] == 0)
		count--;
	size_t n = 0;
	for (int i = 0; i < count; i++)
		n += varint_put(s->clock_text[row] + n, clock[i]);
	sqlite3_bind_blob(q, column, s->clock_text[row], (int)n, SQLITE_STATIC);
}

/* Bodies were checked when they were read; any other text may quote what a process wrote. */
static bool kind_has_body(int kind)
{
	return kind == EVENT_SEND || kind == EVENT_CALL || kind == EVENT_REPLY || event_is_report(kind);
}

static void bind_event(struct store *s, sqlite3_stmt *q, int row, const struct event *e)
{
	int at = row * COLUMNS, lane = event_lane(e);
	sqlite3_bind_int64(q, at + C_SEQ + 1, (int64_t)e->seq);
	sqlite3_bind_int64(q, at + C_T + 1, e->t_ns);
	sqlite3_bind_int(q, at + C_KIND + 1, e->kind);
	sqlite3_bind_int(q, at + C_WHY + 1, e->why);
	sqlite3_bind_int(q, at + C_SRC + 1, e->src);
	sqlite3_bind_int(q, at + C_DST + 1, e->dst);
	sqlite3_bind_int(q, at + C_LANE + 1, lane);
	sqlite3_bind_int64(q, at + C_MSG + 1, (int64_t)e->msg);
	sqlite3_bind_int64(q, at + C_CAUSE + 1, (int64_t)e->cause);
	sqlite3_bind_int64(q, at + C_ARG + 1, e->arg);
	sqlite3_bind_int(q, at + C_TYPE + 1, e->type);
	sqlite3_bind_int64(q, at + C_TICK + 1, e->tick);
	bind_slice(q, at + C_TEXT, e->text, kind_has_body(e->kind));
	bind_clock(s, q, row, e, lane);
}

/* Writes `rows` events from seq on; returns the highest type among them. */
static uint16_t write_events(struct store *s, sqlite3_stmt *q, uint64_t seq, int rows)
{
	uint16_t type = 0;
	for (int i = 0; i < rows; i++) {
		const struct event *e = trace_at(s->trace, seq + (uint64_t)i);
		bind_event(s, q, i, e);
		if (e->type > type)
			type = e->type;
	}
	step(s, q);
	return type;
}

static void write_types(struct store *s, uint16_t up_to)
{
	while (s->types < up_to && !s->failed) {
		struct slice name = trace_type_name(s->trace, ++s->types);
		sqlite3_bind_int(s->insert_type, 1, s->types);
		bind_slice(s->insert_type, 1, name.s ? name : SLICE(""), false);
		step(s, s->insert_type);
	}
}

/* In a transaction that is open, and by who has using_db: the events after `taken` up to `to`. */
static void write_up_to(struct store *s, uint64_t to)
{
	uint16_t types = s->types;
	for (uint64_t seq = s->taken + 1; seq <= to && !s->failed;) {
		int rows = to - seq + 1 >= ROWS ? ROWS : 1;
		uint16_t type = write_events(s, rows == ROWS ? s->insert_events : s->insert_event, seq, rows);
		if (type > types)
			types = type;
		seq += (uint64_t)rows;
	}
	write_types(s, types);
}

/* One transaction, and a pair of meta in it when there is one. */
static void write_batch(struct store *s, uint64_t to, const char *key, uint64_t number)
{
	pthread_mutex_lock(&s->using_db);
	run_sql(s, "BEGIN");
	write_up_to(s, to);
	if (key)
		write_number(s, key, number);
	if (run_sql(s, "COMMIT") && to > s->taken) /* the other thread may have been further already */
		s->taken = to;
	pthread_mutex_unlock(&s->using_db);
}

static void wait_for_events(struct store *s)
{
	struct timespec until;
	clock_gettime(CLOCK_MONOTONIC, &until);
	until.tv_nsec += atomic_load_explicit(&s->latency_ms, memory_order_relaxed) * NS_PER_MS;
	until.tv_sec += until.tv_nsec / NS_PER_S;
	until.tv_nsec %= NS_PER_S;
	pthread_mutex_lock(&s->sleeping);
	s->asleep = true;
	if (s->ending == GOES_ON && trace_published(s->trace) - s->taken < BATCH)
		pthread_cond_timedwait(&s->wake, &s->sleeping, &until);
	s->asleep = false;
	pthread_mutex_unlock(&s->sleeping);
}

static void *writer(void *arg)
{
	struct store *s = arg;
	for (;;) {
		int ending = s->ending; /* before the number of events: after DRAIN there come no more */
		uint64_t to = trace_published(s->trace);
		while (s->taken < to && !s->failed && s->ending != DROP)
			write_batch(s, to - s->taken > BATCH ? s->taken + BATCH : to, NULL, 0);
		if (ending != GOES_ON || s->failed)
			return NULL;
		wait_for_events(s);
	}
}

void store_hurry(struct store *s, int latency_ms)
{
	atomic_store_explicit(&s->latency_ms, latency_ms, memory_order_relaxed);
}

bool store_reached(struct store *s, int64_t now_ns)
{
	write_batch(s, trace_published(s->trace), STORE_REACHED, (uint64_t)now_ns);
	return !s->failed;
}

void store_poke(struct store *s)
{
	if (trace_published(s->trace) - atomic_load_explicit(&s->taken, memory_order_relaxed) < BATCH)
		return;
	if (!atomic_load_explicit(&s->asleep, memory_order_relaxed) || !atomic_exchange(&s->asleep, false))
		return;
	pthread_mutex_lock(&s->sleeping);
	pthread_cond_signal(&s->wake);
	pthread_mutex_unlock(&s->sleeping);
}

/* Signals are the run's: none is to be delivered to the writer. */
static int start_writer(struct store *s)
{
	sigset_t all, before;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	int failed = pthread_create(&s->thread, NULL, writer, s);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return failed;
}

static void stop_writer(struct store *s, enum ending ending)
{
	pthread_mutex_lock(&s->sleeping);
	s->ending = (int)ending;
	pthread_cond_signal(&s->wake);
	pthread_mutex_unlock(&s->sleeping);
	pthread_join(s->thread, NULL);
}

static void store_free(struct store *s)
{
	sqlite3_finalize(s->insert_event);
	sqlite3_finalize(s->insert_events);
	sqlite3_finalize(s->insert_type);
	sqlite3_finalize(s->insert_meta);
	sqlite3_close(s->db);
	pthread_mutex_destroy(&s->using_db);
	pthread_mutex_destroy(&s->sleeping);
	pthread_cond_destroy(&s->wake);
	free(s->path);
	free(s);
}

static struct store *store_new(const char *path, const struct trace *trace)
{
	struct store *s = xcalloc(1, sizeof *s);
	s->trace = trace;
	s->latency_ms = LATENCY_MS;
	s->path = store_plain_path(path);
	pthread_mutex_init(&s->using_db, NULL);
	pthread_mutex_init(&s->sleeping, NULL);
	pthread_condattr_t monotonic;
	pthread_condattr_init(&monotonic);
	pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
	pthread_cond_init(&s->wake, &monotonic);
	pthread_condattr_destroy(&monotonic);
	return s;
}

static void create_file(struct store *s)
{
	int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX;
	errno = 0;
	if (sqlite3_open_v2(s->path, &s->db, flags, NULL) != SQLITE_OK) {
		store_failed(s);
		return;
	}
	sqlite3_extended_result_codes(s->db, 1);
	sqlite3_busy_timeout(s->db, STORE_BUSY_MS);
	write_tables(s);
	if (!s->failed && (errno = start_writer(s)) != 0) {
		err_errno(&s->failure, "cannot start a thread to write %s", s->path);
		s->failed = true;
	}
}

static void free_and_delete(struct store *s)
{
	char *path = xstrdup(s->path);
	store_free(s);
	delete_files(path);
	free(path);
}

struct store *store_create(const char *path, const struct trace *trace, struct err *err)
{
	struct store *s = store_new(path, trace);
	if (delete_files(s->path) != 0) {
		err_errno(err, "cannot replace %s", path);
		store_free(s);
		return NULL;
	}
	create_file(s);
	if (!s->failed)
		return s;
	*err = s->failure;
	free_and_delete(s);
	return NULL;
}

void store_describe(struct store *s, const struct store_pair *pairs, size_t n)
{
	pthread_mutex_lock(&s->using_db);
	run_sql(s, "BEGIN");
	write_pairs(s, pairs, n);
	run_sql(s, "COMMIT");
	pthread_mutex_unlock(&s->using_db);
}

static void write_op(struct store *s, sqlite3_stmt *q, size_t n, const struct op *op)
{
	const int64_t numbers[] = {
		[O_N] = (int64_t)n, [O_CLIENT] = op->client, [O_NODE] = op->node, [O_FINAL] = op->final,
		[O_SHRINKABLE] = op->shrinkable, [O_STATUS] = op->status, [O_CODE] = op->code, [O_ORDINAL] = op->ordinal,
		[O_KEY] = op->key, [O_VALUE] = op->value, [O_EXTRA] = op->extra, [O_RESULT] = op->result,
		[O_CALL_NS] = op->call_ns, [O_RETURN_NS] = op->return_ns, [O_CALL_SEQ] = (int64_t)op->call_seq,
		[O_RETURN_SEQ] = (int64_t)op->return_seq,
	};
	for (int i = 0; i <= O_RETURN_SEQ; i++)
		sqlite3_bind_int64(q, i + 1, numbers[i]);
	store_bind_cstr(q, O_F, op->f ? op->f : "");
	bind_slice(q, O_REQUEST, op->request, false);
	bind_slice(q, O_ANSWER, op->answer, false);
	step(s, q);
}

static void write_history(struct store *s, const struct history *h)
{
	sqlite3_stmt *q = prepare(s, INSERT_OP);
	for (size_t i = 0; h && i < history_count(h) && !s->failed; i++) {
		struct op op = *history_at(h, i);
		store_skip_if_unsent(&op, s->trace);
		write_op(s, q, i + 1, &op);
	}
	sqlite3_finalize(q);
}

static void write_evidence(struct store *s, const struct store_meta *meta)
{
	sqlite3_stmt *q = prepare(s, "INSERT INTO evidence VALUES(?,?)");
	for (size_t i = 0; i < meta->evidence_n && !s->failed; i++) {
		sqlite3_bind_int64(q, 1, (int64_t)i + 1);
		sqlite3_bind_int64(q, 2, (int64_t)meta->evidence[i]);
		step(s, q);
	}
	sqlite3_finalize(q);
}

/* Leaves one file. MEMORY ends WAL mode as DELETE would, but needs no journal beside the file: a SIGKILL in between
 * leaves nothing that a reader would have to roll back. A reader of this moment keeps the file in WAL mode. */
static void leave_one_file(struct store *s)
{
	run_sql(s, "PRAGMA wal_checkpoint(TRUNCATE)");
	if (s->failed)
		return;
	int code = sqlite3_exec(s->db, "PRAGMA journal_mode=MEMORY", NULL, NULL, NULL);
	if (code != SQLITE_OK && (code & 0xff) != SQLITE_BUSY)
		store_failed(s);
}

static void write_end(struct store *s, const struct store_meta *meta)
{
	run_sql(s, "BEGIN");
	write_history(s, meta->history);
	write_evidence(s, meta);
	write_pairs(s, meta->pairs, meta->pairs_n);
	run_sql(s, "DELETE FROM meta WHERE key = '" STORE_WRITER "'");
	write_number(s, STORE_EVENTS, s->taken);
	write_hash(s, STORE_TRACE_HASH, trace_hash(s->trace));
	run_sql(s, INDEX_SQL);
	write_pair(s, STORE_STATE, SLICE("finished"));
	run_sql(s, "COMMIT");
	leave_one_file(s);
}

int store_finish(struct store *s, const struct store_meta *meta, struct err *err)
{
	stop_writer(s, DRAIN);
	if (!s->failed)
		write_end(s, meta);
	int result = s->failed ? -1 : 0;
	if (s->failed)
		err_set(err, "%.700s; it holds the first %llu of %llu events", s->failure.text, (unsigned long long)s->taken,
			(unsigned long long)trace_count(s->trace));
	store_free(s);
	return result;
}

void store_abandon(struct store *s)
{
	if (!s)
		return;
	stop_writer(s, DROP);
	free_and_delete(s);
}
