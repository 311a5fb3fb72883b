#include "cmd_run_session.h"

#include "base/files.h"
#include "judge/play/live/initial_state.h"
#include "learner/catalogue/catalogue.h"

extern const struct command cmd_run;

static bool is_input_file(const char *word)
{
	return word[0] != '-' && (!catalogue_lab(word) || (file_exists(word) && !file_is_folder(word)));
}

void run_sources_init(struct run_sources *s, int argc, char **argv)
{
	static const char joined[] = "--input=";
	*s = (struct run_sources){ 0 };
	arena_init(&s->words);
	for (int i = 2; i < argc && strcmp(argv[i - 1], "--") != 0; i++) {
		bool follows_file = strcmp(argv[i - 2], "--input") == 0 || strncmp(argv[i - 1], joined, strlen(joined)) == 0;
		if (follows_file && is_input_file(argv[i]))
			argv[i] = arena_printf(&s->words, "%s%s", joined, argv[i]);
	}
}

void run_sources_done(struct run_sources *s)
{
	data_folder_close(&s->data);
	text_input_done(&s->input);
	arena_done(&s->words);
}

/* --- --input --- */

int run_sources_add_input(struct run_sources *s, const char *path)
{
	struct err e = { "" };
	s->has_input = true;
	return text_input_add_file(&s->input, path, &e) == 0 ? 0 : cmd_usage(&cmd_run, "--input: %s", e.text);
}

static bool has_jobs_on_pages(const struct lab *lab)
{
	for (const struct call *call = lab->calls; lab->pages && call && call->ask; call++)
		if (strstr(call->ask, "pages:"))
			return true;
	return false;
}

static int use_input(struct run_sources *s, const struct lab *lab, struct run_spec *spec)
{
	if (lab && !has_jobs_on_pages(lab))
		return cmd_usage(&cmd_run, "--input: %s does not take an input text; mapreduce does", lab->id);
	if (!s->input.pages)
		return cmd_usage(&cmd_run, "--input: the text is empty");
	if (spec->fabric->in_containers && s->input.text.n > LINE_MAX_BYTES / 2)
		fprintf(stderr, "dlab run: warning: on docker, a job's result must fit into a message of %d bytes. "
			"Ask for a few pages, or use proc or sim.\n", LINE_MAX_BYTES);
	spec->input = &s->input;
	return 0;
}

/* --- --data --- */

static int open_data_folder(struct run_sources *s, const struct lab *lab, const struct run_spec *spec, struct err *e)
{
	struct buf program = BUF_EMPTY;
	command_print(&program, spec->argv);
	if (spec->test->config)
		buf_printf(&program, " with %s", spec->test->config);
	const struct data_owner owner = { .lab = lab ? lab->id : "", .nodes = spec->test->nodes, .first = spec->first,
		.program = buf_cstr(&program) };
	int rc = data_folder_open(&s->data, s->data_path, &owner, e);
	buf_done(&program);
	return rc;
}

static int use_data(struct run_sources *s, const struct lab *lab, struct run_spec *spec)
{
	const int64_t day_ns = NS_PER_S * 24 * 3600;
	struct err e = { "" };
	if (open_data_folder(s, lab, spec, &e) != 0)
		return cmd_usage(&cmd_run, "--data: %s", e.text);
	if (s->data.old_program)
		fprintf(stderr, "dlab run: warning: the last run on %s had another program or other settings:%s\n",
			s->data_path, s->data.old_program);
	if (spec->test->etcd)
		fprintf(stderr, "dlab run: warning: --data does not keep the keys of the etcd service\n");
	spec->data = &s->data;
	if (spec->fabric->deterministic) /* saved timestamps must lie in the past */
		spec->wall_ahead_ns = s->data.earlier_runs * day_ns;
	return 0;
}

/* --- both --- */

int run_sources_open(struct run_sources *s, const struct lab *lab, struct run_spec *spec)
{
	int rc = s->has_input ? use_input(s, lab, spec) : 0;
	return rc == 0 && s->data_path ? use_data(s, lab, spec) : rc;
}

int run_sources_open_fork(struct run_sources *s, struct store_run *run, struct run_spec *spec)
{
	struct err e = { "" };
	if (s->data_path || s->has_input)
		return cmd_usage(&cmd_run, "--%s cannot change a run that --from repeats", s->data_path ? "data" : "input");
	if (store_meta_get(run, STORE_DATA).s)
		return cmd_usage(&cmd_run, "a run with --data cannot be undone or forked, because its writes are permanent");
	if (text_input_add(&s->input, store_meta_get(run, STORE_INPUT), &e) != 0)
		return cmd_usage(&cmd_run, "the run's input is damaged: %s", e.text);
	spec->input = s->input.pages ? &s->input : NULL;
	return 0;
}
