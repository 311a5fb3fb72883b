#include "dfs.h"

#include "copies.h"
#include "field.h"
#include "kit.h"
#include "scene.h"
#include "suspects.h"
#include "swarm.h"

enum { STORM_BLOCKS = 3 /* in a file */, STREAM_DATA = 7000, SLOW_COMMIT_MS = 300 };

struct clients {
	struct dfs_version *newest;
	uint64_t allocations;
	lane_set rack[NODES_MAX];
};

static const char *rack_name(struct play *p, const json_t *racks, int node)
{
	return json_get_string(racks, play_node_name(p, node), "");
}

static struct clients *clients_of(struct play *p)
{
	if (play_data(p))
		return play_data(p);
	struct clients *c = arena_zero(play_arena(p), sizeof *c);
	const json_t *racks = json_get(play_json(p, slice_of(play_test(p)->config)), "racks");
	for (int a = 1; a < play_nodes(p); a++)
		for (int b = 1; b < play_nodes(p); b++)
			if (strcmp(rack_name(p, racks, a), rack_name(p, racks, b)) == 0)
				c->rack[a] |= lane_bit(b);
	play_set_data(p, c);
	return c;
}

struct dfs_version *dfs_versions(struct play *p)
{
	return clients_of(p)->newest;
}

bool dfs_is_committed(const struct dfs_version *v)
{
	return v->commit && v->commit->status == OP_OK && !v->is_torn;
}

int dfs_length(struct play *p, int file)
{
	int length = 0;
	for (const struct dfs_version *v = dfs_versions(p); v; v = v->older)
		if (v->file == file && dfs_is_committed(v) && v->index >= length)
			length = v->index + 1;
	return length;
}

lane_set dfs_data_nodes(struct play *p)
{
	return scene_all(p) & ~lane_bit(0);
}

lane_set dfs_pipeline(const struct dfs_version *v)
{
	return lane_bit(v->pipeline[0]) | lane_bit(v->pipeline[1]) | lane_bit(v->pipeline[2]);
}

lane_set dfs_rack(struct play *p, int node)
{
	return clients_of(p)->rack[node];
}

int dfs_count_racks(struct play *p, lane_set nodes)
{
	int racks = 0;
	for (; nodes; racks++)
		nodes &= ~dfs_rack(p, lane_first(nodes));
	return racks;
}

const char *dfs_say(struct play *p, const struct dfs_version *v)
{
	return play_text(p, "index %d of /f%d (block %lld, version %lld)", v->index, v->file, (long long)v->block,
		(long long)v->number);
}

struct finding_subject dfs_subject(struct play *p, const struct dfs_version *v)
{
	const char *name = play_text(p, "%lld, version %lld", (long long)v->block, (long long)v->number);
	return (struct finding_subject)SUBJECT("block", name, (v->write ? v->write : v->allocate)->call_seq);
}

bool dfs_carries(const struct event *sent, const struct dfs_version *v)
{
	struct buf body = BUF_EMPTY;
	json_canon(&body, sent->text);
	bool found = strstr(buf_cstr(&body), v->data) != NULL;
	buf_done(&body);
	return found;
}

/* --- requests --- */

static const char *parity_field(bool parity)
{
	return parity ? ",\"parity\":true" : "";
}

static const char *version_fields(struct play *p, const struct dfs_version *v)
{
	return play_text(p, "\"block\":%lld,\"version\":%lld", (long long)v->block, (long long)v->number);
}

static const char *pipeline_fields(struct play *p, const struct dfs_version *v)
{
	return play_text(p, "%s,\"nodes\":[\"%s\",\"%s\",\"%s\"]", version_fields(p, v), play_node_name(p, v->pipeline[0]),
		play_node_name(p, v->pipeline[1]), play_node_name(p, v->pipeline[2]));
}

const char *dfs_allocate_body(struct play *p, int file, int index, bool parity)
{
	return play_text(p, "{\"type\":\"allocate\",\"path\":\"/f%d\",\"index\":%d%s}", file, index, parity_field(parity));
}

const char *dfs_write_body(struct play *p, const struct dfs_version *v)
{
	return play_text(p, "{\"type\":\"write\",%s%s,\"data\":\"%s\"}", pipeline_fields(p, v), parity_field(v->parity),
		v->data);
}

const char *dfs_commit_body(struct play *p, const struct dfs_version *v)
{
	return play_text(p, "{\"type\":\"commit\",\"path\":\"/f%d\",\"index\":%d,%s}", v->file, v->index,
		pipeline_fields(p, v));
}

const char *dfs_locate_body(struct play *p, int file)
{
	return play_text(p, "{\"type\":\"locate\",\"path\":\"/f%d\"}", file);
}

const char *dfs_read_body(struct play *p, const struct dfs_version *v, lane_set nodes)
{
	const char *names = "";
	for (; nodes; nodes &= nodes - 1)
		names = play_text(p, "%s%s\"%s\"", names, *names ? "," : "", play_node_name(p, lane_first(nodes)));
	return play_text(p, "{\"type\":\"read\",%s,\"nodes\":[%s]}", version_fields(p, v), names);
}

/* --- replies --- */

/* The last crash of n1 between two replies; or 0. */
static uint64_t restart_between(struct play *p, const struct op *first, const struct op *second)
{
	return blamed_crash(p, lane_bit(0), first->return_seq, second->return_seq);
}

static const char *say_restart(struct play *p, const struct op *first, const struct op *second)
{
	return restart_between(p, first, second) ? "; n1 restarted in between" : "";
}

/* The data node with that name, or 0. */
static int data_node_named(struct play *p, const json_t *name)
{
	for (int node = 1; json_is_string(name) && node < play_nodes(p); node++)
		if (strcmp(json_string_value(name), play_node_name(p, node)) == 0)
			return node;
	return 0;
}

/* Both halves begin with 0 in every fourth block, so that a node which treats data as a number loses digits. */
static const char *random_data(struct play *p, int digits)
{
	uint64_t nth = clients_of(p)->allocations++;
	char *data = arena_zero(play_arena(p), (size_t)digits + 1);
	struct rng rng;
	rng_seed(&rng, rng_derive(play_seed(p), STREAM_DATA + nth));
	for (int i = 0; i < digits; i++)
		data[i] = "0123456789abcdef"[nth % 4 == 1 && i % (digits / 2) == 0 ? 0 : rng_below(&rng, 16)];
	return data;
}

struct dfs_version *dfs_check_allocate(struct play *p, const struct op *op, int digits)
{
	const json_t *request = play_json(p, op->request), *reply = play_answer(p, op), *nodes = json_get(reply, "nodes");
	struct dfs_version *v = arena_zero(play_arena(p), sizeof *v);
	int64_t file = 0;
	slice_int(slice_of(json_get_string(request, "path", "/f0") + strlen("/f")), &file);
	*v = (struct dfs_version){ .older = dfs_versions(p), .file = (int)file,
		.index = (int)json_get_int(request, "index", 0), .parity = json_is_true(json_get(request, "parity")),
		.block = json_get_int(reply, "block", 0), .number = json_get_int(reply, "version", 0),
		.data = random_data(p, digits), .allocate = op };
	for (size_t i = 0; i < DFS_COPIES; i++)
		v->pipeline[i] = data_node_named(p, json_array_get(nodes, i));
	if (json_array_size(nodes) != DFS_COPIES || lane_set_count(dfs_pipeline(v) & dfs_data_nodes(p)) != DFS_COPIES)
		FAIL_OPS(p, OPS(op), .rule = "placement: a block goes to three different data nodes", .kind = FINDING_SAFETY,
			.expected = "three different names in nodes, and not the metadata server's", .seen = say_answer(p, op),
			.hint = "does your choice exclude n1 and the nodes already chosen?"
				IF_RETRY(" If fewer than three are alive, return error 11"), .lesson_rule = RULE_PLACEMENT);
	for (const struct dfs_version *old = v->older; old; old = old->older)
		if (old->block == v->block && old->number == v->number)
			FAIL_OPS(p, OPS(old->allocate, op), .rule = "uniqueness: a block's version is allocated only once",
				.kind = FINDING_SAFETY, .expected = "a new pair of block and version for every allocate",
				.seen = play_text(p, "n1 returned block %lld, version %lld at %s, and again at %s%s",
					(long long)v->block, (long long)v->number, say_time(p, old->allocate->return_ns),
					say_time(p, op->return_ns), say_restart(p, old->allocate, op)),
				.hint = "where did n1 take this version from? Does every allocate advance the counter, for a "
					"replacement too?" IF_RESTART(" Is the counter saved before the reply?"),
				.lesson_rule = RULE_UNIQUE_VERSIONS, .subject = dfs_subject(p, old),
				.claims = { CLAIM(old->allocate->return_seq, "allocated it"),
					CLAIM(restart_between(p, old->allocate, op), "crashed"),
					CLAIM_WRONG(op->return_seq, "allocated it again") });
	return clients_of(p)->newest = v;
}

void dfs_check_write(struct play *p, const struct op *op, const struct dfs_version *v)
{
	lane_set missing = dfs_pipeline(v) & ~possible_copies(p, op);
	if (missing)
		FAIL_OPS(p, OPS(op), .rule = "durability: an acknowledged block is stored on every node of its pipeline",
			.kind = FINDING_SAFETY, .expected = play_text(p, "write_ok only after word that %s have stored the block",
				say_nodes(p, dfs_pipeline(v))),
			.seen = play_text(p, "%s, before any acknowledgement from %s could have reached it", say_answer(p, op),
				say_nodes(p, missing)),
			.hint = "does each node wait for the rest of the pipeline before it replies?"
				IF_DELAY(" Does it wait for a duplicate of the write too, although it has that version?"),
			.lesson_rule = RULE_ACKNOWLEDGED_WRITES, .subject = dfs_subject(p, v),
			.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "did not wait for %s",
			play_node_name(p, lane_first(missing)))) });
}

static bool may_be_committed(const struct dfs_version *v, const struct op *locate)
{
	return v->commit && v->commit->call_seq && v->commit->call_seq < locate->return_seq &&
		v->commit->status != OP_FAILED;
}

static bool is_prefix(struct play *p, int file, int other_file)
{
	const char *name = play_text(p, "%d", file);
	return strncmp(name, play_text(p, "%d", other_file), strlen(name)) == 0;
}

/* The entry names a version that a client has committed, but to another file. */
static void check_not_misplaced(struct play *p, const struct op *op, int file, int index, const json_t *entry)
{
	for (const struct dfs_version *v = dfs_versions(p); entry && v; v = v->older)
		if (v->file != file && may_be_committed(v, op) && v->block == json_get_int(entry, "block", -1) &&
			v->number == json_get_int(entry, "version", -1))
			FAIL_OPS(p, OPS(v->commit, op), .rule = "consistency: a commit changes only its own file",
				.kind = FINDING_SAFETY, .expected = play_text(p, "only blocks that were committed to /f%d", file),
				.seen = play_text(p, "index %d of /f%d is %s: %s", index, file, dfs_say(p, v), say_answer(p, op)),
				.hint = is_prefix(p, file, v->file) || is_prefix(p, v->file, file) ?
					"one path is a prefix of the other. Are paths compared in full, in commit and in locate?" :
					"does each file have a list of its own?",
				.lesson_rule = RULE_ATOMIC_COMMIT, .subject = dfs_subject(p, v),
				.claims = { CLAIM(v->commit->call_seq, play_text(p, "got its commit to /f%d", v->file)),
					CLAIM_WRONG(op->return_seq, play_text(p, "listed it in /f%d", file)) });
}

/* The reply has the version at some index. */
static bool is_elsewhere(struct play *p, const struct op *locate, const struct dfs_version *v)
{
	const json_t *blocks = json_get(play_answer(p, locate), "blocks");
	for (size_t i = 0; i < json_array_size(blocks); i++) {
		const json_t *entry = json_array_get(blocks, i);
		if (json_get_int(entry, "block", -1) == v->block && json_get_int(entry, "version", -1) == v->number)
			return true;
	}
	return false;
}

/* The version that a locate reports for one index. `entry` is NULL if the reply has none. */
static struct dfs_version *check_entry(struct play *p, const struct op *op, int file, int index, const json_t *entry)
{
	int64_t block, number;
	bool named = json_whole(json_get(entry, "block"), &block) && json_whole(json_get(entry, "version"), &number);
	for (struct dfs_version *v = dfs_versions(p); v; v = v->older) {
		if (v->file != file || v->index != index || !may_be_committed(v, op))
			continue;
		if (named && v->block == block && v->number == number)
			return v;
		if (dfs_is_committed(v) && v->commit->return_seq < op->call_seq) {
			check_not_misplaced(p, op, file, index, entry);
			FAIL_OPS(p, OPS(v->commit, op),
				.rule = "consistency: locate returns the last committed version of each block", .kind = FINDING_SAFETY,
				.expected = play_text(p, "%s, committed at %s", dfs_say(p, v), say_time(p, v->commit->return_ns)),
				.seen = play_text(p, "%s%s", say_answer(p, op), say_restart(p, v->commit, op)),
				.hint = index > 0 && named && json_array_size(json_get(play_answer(p, op), "blocks")) > 10 ?
					"are the blocks listed in the numeric order of their indexes?" : !entry && index > 10 ?
					"the list ends early. Can a file have any number of blocks?" :
					"what changed this file's entry after its commit? Does only commit change a file, and only at its "
					"own path and index?"
					IF_RESTART(" Is the file table saved before commit_ok, with a single save?"),
				.lesson_rule = restart_between(p, v->commit, op) && !is_elsewhere(p, op, v) ? RULE_DURABLE_METADATA :
				RULE_ATOMIC_COMMIT,
				.subject = dfs_subject(p, v),
				.claims = { CLAIM(v->commit->return_seq, "committed it"),
					CLAIM(restart_between(p, v->commit, op), "crashed"),
					CLAIM_WRONG(op->return_seq, play_text(p, "lacks it at index %d", index)) });
		}
	}
	check_not_misplaced(p, op, file, index, entry);
	if (entry)
		FAIL_OPS(p, OPS(op), .rule = "atomicity: a block is visible only after its commit", .kind = FINDING_SAFETY,
			.expected = play_text(p, "no entry at index %d of /f%d, or one that a client has committed", index, file),
			.seen = say_answer(p, op),
			.hint = "does allocate change the file? Only commit may, because the write can fail",
			.lesson_rule = RULE_ATOMIC_COMMIT);
	return NULL;
}

static lane_set check_nodes(struct play *p, const struct op *op, const json_t *names)
{
	lane_set nodes = 0;
	for (size_t i = 0; i < json_array_size(names); i++)
		nodes |= lane_bit(data_node_named(p, json_array_get(names, i)));
	if ((nodes & lane_bit(0)) || !(json_is_array(names) || json_is_null(names)))
		FAIL_OPS(p, OPS(op), .rule = "locate_ok has the required fields", .kind = FINDING_OTHER,
			.expected = "each entry of blocks has block, version and nodes, a list of data nodes",
			.seen = say_answer(p, op), .hint = "check the code that builds the reply to locate",
			.lesson_rule = RULE_ATOMIC_COMMIT);
	return nodes;
}

struct dfs_version *dfs_check_locate(struct play *p, const struct op *op, int file, int index, lane_set *nodes)
{
	const json_t *blocks = json_get(play_answer(p, op), "blocks");
	struct dfs_version *wanted = NULL;
	*nodes = 0;
	for (int i = 0; (size_t)i < json_array_size(blocks) || i < dfs_length(p, file); i++) {
		const json_t *entry = json_array_get(blocks, (size_t)i);
		struct dfs_version *v = check_entry(p, op, file, i, entry);
		lane_set listed = v ? check_nodes(p, op, json_get(entry, "nodes")) : 0;
		if (v) {
			v->listed |= listed;
			v->located = op->return_seq;
		}
		if (i == index) {
			wanted = v;
			*nodes = listed;
		}
	}
	return wanted;
}

/* Says which mistake produced the wrong data. */
[[noreturn]] static void fail_read(struct play *p, const struct op *op, const struct dfs_version *v, const char *data)
{
	const char *node = play_node_name(p, op->node), *when = say_time(p, op->return_ns);
	struct finding f = { .rule = "integrity: a read returns the data that was written", .kind = FINDING_SAFETY,
		.expected = play_text(p, "%s for %s, or an error", play_quote(p, slice_of(v->data)), dfs_say(p, v)),
		.seen = play_text(p, "%s returned %s at %s", node, play_quote(p, slice_of(data)), when),
		.hint = v->parity ? "which fragments did this node combine? Check their order, the XOR, and leading zeros" :
			"does the node store all digits of each version, under its own block and version number?",
		.lesson_rule = RULE_INTEGRITY, .subject = dfs_subject(p, v),
		.claims = { CLAIM(v->write->return_seq, "acknowledged its write"),
			CLAIM_WRONG(op->return_seq, "returned other data") } };
	for (const struct dfs_version *other = dfs_versions(p); other; other = other->older)
		if (other->block == v->block && strcmp(other->data, data) == 0) {
			f.rule = "consistency: a stale replica is never served";
			f.lesson_rule = other->number < v->number ? RULE_NO_STALE_REPLICAS : RULE_INTEGRITY;
			f.claims[1].says = play_text(p, "returned version %lld", (long long)other->number);
			f.claims[2] = (struct finding_claim)CLAIM(other->write ? other->write->call_seq : 0,
				play_text(p, "was sent version %lld", (long long)other->number));
			f.seen = play_text(p, "%s returned the data of version %lld at %s", node, (long long)other->number, when);
			f.hint = "does a data node compare the requested version with the one it has, "
				"for clients and for other nodes?";
			play_fail_ops(p, OPS(op), f);
		}
	if (v->corrupted) {
		f.lesson_rule = v->parity ? RULE_VERIFIED_FRAGMENTS : v->corrupted & lane_bit(op->node) ? RULE_VERIFIED_READS :
			RULE_VERIFIED_COPIES;
		f.seen = play_text(p, "%s; the lab had corrupted the copy on %s", f.seen, say_nodes(p, v->corrupted));
		f.hint = v->parity ? "is every fragment verified against its checksum before it is used, including the XOR? "
			"Check reads, fetches and repairs" : (v->corrupted & lane_bit(op->node)) ?
			"does this node verify the checksum that it saved when it received the block, on every read and over all "
			"digits?" :
			"the test did not damage this node's disk. Is the checksum verified before a block is copied?";
	}
	play_fail_ops(p, OPS(op), f);
}

void dfs_check_read(struct play *p, const struct op *op, const struct dfs_version *v)
{
	const char *data = json_get_string(play_answer(p, op), "data", "");
	if (strcmp(data, v->data) != 0)
		fail_read(p, op, v, data);
	need_way(p, v->write->call_seq, op->return_seq, "the block's data");
}

/* --- the random workload --- */

enum step { ALLOCATE, WRITE, COMMIT, LOCATE, READ, DONE };

/* The requests of one operation share this. All its random choices are drawn at the start. */
struct task {
	enum step step;
	int file, index;
	uint64_t choice;
	struct dfs_version *version;
	lane_set nodes;
};

static void begin_task(struct play *p, struct op *op, struct rng *rng, struct buf *body)
{
	enum { REPLICATED, PARITY, READING, KINDS };
	const unsigned weights[KINDS] = { 3, dfs_count_racks(p, dfs_data_nodes(p)) >= DFS_COPIES ? 4 : 0, 4 };
	int kind = swarm_operation(p, rng, weights, KINDS);
	uint64_t writers = play_test(p)->day.clients > 0 ? (uint64_t)play_test(p)->day.clients : 1;
	writers = writers < DFS_FILES ? writers : DFS_FILES;
	if (op->client > DFS_FILES) /* each file has one writer */
		kind = READING;
	int any_file = (int)rng_below(rng, writers), index = (int)rng_below(rng, STORM_BLOCKS);
	struct task *t = op->data = arena_zero(play_arena(p), sizeof *t);
	*t = (struct task){ .step = kind == READING ? LOCATE : ALLOCATE,
		.file = kind == READING ? any_file : op->client - 1,
		.choice = rng_next(rng) };
	int length = dfs_length(p, t->file);
	t->index = index < length ? index : kind == READING ? 0 : length;
	op->node = 0;
	buf_str(body, kind == READING ? dfs_locate_body(p, t->file) :
		dfs_allocate_body(p, t->file, t->index, kind == PARITY));
}

void dfs_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	if (!op->before) {
		begin_task(p, op, rng, body);
		return;
	}
	struct task *t = op->data = op->before->data;
	struct dfs_version *v = t->version;
	if (t->step == WRITE) {
		v->write = op;
		op->node = v->pipeline[0];
		buf_str(body, dfs_write_body(p, v));
	} else if (t->step == COMMIT) {
		v->commit = op;
		op->node = 0;
		buf_str(body, dfs_commit_body(p, v));
	} else {
		lane_set rest = t->nodes;
		for (uint64_t skip = t->choice % (uint64_t)lane_set_count(rest); skip > 0; skip--)
			rest &= rest - 1;
		op->node = lane_first(rest);
		buf_str(body, dfs_read_body(p, v, t->nodes));
	}
}

void dfs_each(struct play *p, const struct op *op)
{
	struct task *t = op->data;
	enum step step = op->status == OP_OK ? t->step : DONE;
	t->step = DONE;
	if (step == ALLOCATE) {
		t->version = dfs_check_allocate(p, op, 2 * (int)swarm_range(p, "digits", 1, DFS_DIGITS / 2, 500));
		t->step = WRITE;
	} else if (step == WRITE) {
		dfs_check_write(p, op, t->version);
		t->step = COMMIT;
	} else if (step == LOCATE) {
		t->version = dfs_check_locate(p, op, t->file, t->index, &t->nodes);
		t->step = t->nodes ? READ : DONE;
	} else if (step == READ) {
		dfs_check_read(p, op, t->version);
	}
}

/* Some writers are slow to commit, so that a block report comes first. */
int64_t dfs_again(struct play *p, struct op *op, void *)
{
	const struct task *t = op->data;
	if (t->step == COMMIT && t->choice % 4 == 0 && swarm_option(p, "slow commits"))
		return SLOW_COMMIT_MS;
	return t->step == DONE ? -1 : 0;
}
