#include "maelstrom_options.h"

#include <stdlib.h>

#include "base/files.h"
#include "cli/command/arguments.h"

extern const struct command cmd_maelstrom;

enum { NODES_FILE_MAX = 1 << 16 };

const struct cmd_option maelstrom_option_table[] = {
	{ .name = "workload", .letter = 'w', .value = "NAME",
	  .choices = "echo unique-ids broadcast g-set g-counter pn-counter lin-kv kafka txn-list-append txn-rw-register",
	  .help = "echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv (default), kafka, txn-list-append or "
		"txn-rw-register" },
	{ .name = "bin", .value = "FILE", .choices = "@files", .help = "the node's executable; its arguments follow --" },
	{ .name = "node-count", .value = "N", .help = "run the nodes n0, n1, ... (default: n1 to n5)" },
	{ .name = "nodes", .value = "LIST", .help = "the node names, which must be consecutive from n0 or n1" },
	{ .name = "node", .letter = 'n', .value = "NAME", .help = "one such name; can be repeated" },
	{ .name = "nodes-file", .value = "FILE", .choices = "@files", .help = "such names, one on each line" },
	{ .name = "time-limit", .value = "SECONDS", .help = "the duration of the load, in virtual time (default 60)" },
	{ .name = "rate", .value = "HZ", .help = "requests per second over all clients (default 5); 0 sends none" },
	{ .name = "concurrency", .value = "N", .help = "the number of clients; 2n means two for each node (default 1n)" },
	{ .name = "latency", .value = "MS", .help = "the mean network latency (default 0)" },
	{ .name = "latency-dist", .value = "NAME", .choices = "constant uniform exponential",
	  .help = "constant (default), uniform or exponential" },
	{ .name = "topology", .value = "NAME", .choices = "grid line total tree tree2 tree3 tree4",
	  .help = "broadcast: grid (default), line, total, tree, tree2, tree3 or tree4" },
	{ .name = "nemesis", .value = "FAULTS", .choices = "partition kill pause",
	  .help = "partition, kill or pause; or several, with commas" },
	{ .name = "nemesis-interval", .value = "SECONDS",
	  .help = "the mean time between a fault and its end, and until the next (default 10)" },
	{ .name = "availability", .value = "FRACTION", .choices = "total",
	  .help = "the fraction of requests that must succeed, or total" },
	{ .name = "consistency-models", .value = "LIST",
		.help = "transactions: what to check (default strict-serializable)" },
	{ .name = "key-count", .value = "N", .help = "transactions and kafka: the number of keys in use at a time" },
	{ .name = "max-txn-length", .value = "N", .help = "transactions: the most operations in one (default 4)" },
	{ .name = "max-writes-per-key", .value = "N",
		.help = "transactions and kafka: when a key is replaced (default 16)" },
	{ .name = "test-count", .value = "N", .help = "run this many consecutive seeds, until one fails (default 1)" },
	{ .name = "log-stderr", .help = "print what the nodes wrote to stderr" },
	{ .name = "log-net-send", .help = "print each message that was sent" },
	{ .name = "log-net-recv", .help = "print each message that was received" },
	{ .name = "seed", .value = "N", .help = "dlab only: the first seed (default 1)" },
	{ .name = "fabric", .value = "NAME", .choices = "sim proc",
	  .help = "dlab only: sim (default), or proc for real time" },
	{ .name = "skip", .value = "LIST", .help = "dlab only: skip operations and faults, as printed by `dlab shrink`" },
	{ .name = "check-determinism", .help = "dlab only: run each seed twice and report the first event that differs" },
	{ .name = "json", .value = "FILE", .choices = "@files", .output = OUTPUT_DOCUMENT, .formats = ".json",
	  .help = "dlab only: write the results as `dlab test` does" },
	{ 0 },
};

/* Maelstrom inherits these from Jepsen. They concern SSH and Jepsen's own log, so they are accepted and ignored. */
static const struct cmd_option ignored_options[] = {
	{ .name = "username", .value = "" }, { .name = "password", .value = "" },
	{ .name = "ssh-private-key", .value = "" },
	{ .name = "no-ssh" }, { .name = "strict-host-key-checking" }, { .name = "leave-db-running" },
	{ .name = "logging-json" }, { 0 },
};

static const struct { const char *name, *instead; } other_subcommands[] = {
	{ "serve", "`dlab open` shows the last run, and `dlab export --as html -o run.html` makes a page of it. The usual "
		"files are in store/latest" },
	{ "analyze", "`dlab check store/latest/history.edn` checks a stored history" },
	{ "demo", "`dlab demo` shows dlab's demonstrations" },
	{ "doc", "`dlab guide maelstrom` lists the workloads, and `dlab guide protocol` describes the messages" },
};

struct reading {
	struct maelstrom_command *command;
	json_t *settings; /* owned */
	struct buf nodes; /* the names from --nodes, --node and --nodes-file */
};

static bool is(const struct cmd_option *o, const char *name)
{
	return strcmp(o->name, name) == 0;
}

/* --- before parsing --- */

/* The option in "--name", "--name=VALUE" or "-n"; NULL if the table has none. */
static const struct cmd_option *option_named(const struct cmd_option *table, const char *word)
{
	struct slice name = { word, strcspn(word, "=") };
	for (const struct cmd_option *o = table; o->name && word[0] == '-' && name.n > 1; o++)
		if (word[1] == '-' ? slice_is((struct slice){ word + 2, name.n - 2 }, o->name) :
			word[1] == o->letter && !word[2])
			return o;
	return NULL;
}

/* Fixes long dashes in the options, and removes the ignored ones. Returns the new argc. */
static int normalize(int argc, char **argv)
{
	int kept = 1, i = 1;
	for (; i < argc; i++) {
		if (long_dash_in_option(argv[i]))
			long_dash_fix_option(argv[i]);
		if (strcmp(argv[i], "--") == 0)
			break;
		const struct cmd_option *ignored = option_named(ignored_options, argv[i]);
		const struct cmd_option *o = ignored ? ignored : option_named(maelstrom_option_table, argv[i]);
		bool value_follows = o && o->value && !strchr(argv[i], '=') && i + 1 < argc && strcmp(argv[i + 1], "--") != 0;
		if (!ignored)
			argv[kept++] = argv[i];
		if (value_follows && !ignored)
			argv[kept++] = argv[i + 1];
		i += value_follows;
	}
	while (i < argc)
		argv[kept++] = argv[i++];
	argv[kept] = NULL;
	return kept;
}

static int refuse_other_subcommand(const char *word)
{
	for (size_t i = 0; word && i < ARRAY_LEN(other_subcommands); i++)
		if (strcmp(word, other_subcommands[i].name) == 0)
			return cmd_usage(&cmd_maelstrom, "the subcommand \"%s\" is not supported. %s", word,
				other_subcommands[i].instead);
	return 0;
}

/* --- options --- */

static void take_setting(struct reading *r, const char *name, const char *value)
{
	char *plain = xstrdup(value);
	long_dash_replace(plain);
	json_object_set_new(r->settings, name, json_string_nocheck(plain));
	free(plain);
}

static int take_nodes(struct reading *r, const struct cmd_option *o, const char *value)
{
	struct err e = { "" };
	buf_str(&r->nodes, r->nodes.n ? "," : "");
	if (!is(o, "nodes-file"))
		buf_str(&r->nodes, value);
	else if (file_read(value, NODES_FILE_MAX, &r->nodes, &e) != 0)
		return cmd_usage(&cmd_maelstrom, "--nodes-file: %s", e.text);
	for (size_t i = 0; i < r->nodes.n; i++)
		if ((unsigned char)r->nodes.s[i] < ' ')
			r->nodes.s[i] = ',';
	take_setting(r, "nodes", buf_cstr(&r->nodes));
	return 0;
}

static int take_fabric(struct maelstrom_command *c, const char *value)
{
	c->fabric = value;
	if (strcmp(value, "sim") == 0 || strcmp(value, "proc") == 0)
		return 0;
	return cmd_usage(&cmd_maelstrom, "--fabric \"%s\" is not supported; the choices are: sim proc", value);
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct reading *r = ctx;
	struct maelstrom_command *c = r->command;
	c->log_stderr |= is(o, "log-stderr");
	c->log_sends |= is(o, "log-net-send");
	c->log_receipts |= is(o, "log-net-recv");
	c->check_determinism |= is(o, "check-determinism");
	if (is(o, "bin"))
		c->bin = value;
	else if (is(o, "json"))
		c->json = value;
	else if (is(o, "fabric"))
		return take_fabric(c, value);
	else if (is(o, "skip"))
		return cmd_skip_set(&cmd_maelstrom, value, &c->skip);
	else if (is(o, "seed"))
		return cmd_number(&cmd_maelstrom, o->name, value, 0, INT64_MAX / 2, &c->seed);
	else if (is(o, "test-count"))
		return cmd_number(&cmd_maelstrom, o->name, value, 1, INT64_MAX / 2, &c->test_count);
	else if (is(o, "nodes") || is(o, "node") || is(o, "nodes-file"))
		return take_nodes(r, o, value);
	else if (value)
		take_setting(r, o->name, value);
	return 0;
}

/* --- the whole command --- */

static int check_words(const struct cmd_words *words)
{
	if (words->n == 0)
		return cmd_usage(&cmd_maelstrom, "give the subcommand, as in `dlab maelstrom test -w echo --bin ./node`");
	if (strcmp(words->word[0], "test") != 0)
		return cmd_usage(&cmd_maelstrom, "there is no subcommand \"%s\", only \"test\"", words->word[0]);
	if (words->n > 1)
		return cmd_usage(&cmd_maelstrom, "unexpected argument \"%s\". An option starts with --, and the node's own "
			"arguments follow a lone --", words->word[1]);
	return 0;
}

static int read_command(struct reading *r, int argc, char **argv)
{
	struct maelstrom_command *c = r->command;
	struct cmd_words words;
	struct err e = { "" };
	int rc = refuse_other_subcommand(argv[1]);
	if (rc == 0)
		rc = cmd_parse(&cmd_maelstrom, normalize(argc, argv), argv, &words, take_option, r);
	if (rc == 0)
		rc = check_words(&words);
	if (rc != 0)
		return rc;
	if (c->check_determinism && (c->log_stderr || c->log_sends || c->log_receipts))
		return cmd_usage(&cmd_maelstrom, "--check-determinism prints no logs: omit the --log options");
	c->arguments = words.after;
	c->test = maelstrom_test_new(r->settings, &e);
	if (!c->test)
		return cmd_usage(&cmd_maelstrom, "%s", e.text);
	return c->bin && *c->bin ? 0 : cmd_usage(&cmd_maelstrom, "--bin is required: it names the node's executable");
}

int maelstrom_command_read(struct maelstrom_command *c, int argc, char **argv)
{
	struct reading r = { .command = c, .settings = json_object() };
	*c = (struct maelstrom_command){ .fabric = "sim", .seed = 1, .test_count = 1 };
	int rc = read_command(&r, argc, argv);
	json_decref(r.settings);
	buf_done(&r.nodes);
	return rc;
}

void maelstrom_command_done(struct maelstrom_command *c)
{
	maelstrom_test_free(c->test);
	skip_done(&c->skip);
}
