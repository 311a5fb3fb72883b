#include "initial_state.h"

#include "base/text_input.h"
#include "judge/play/play.h"
#include "scenario/scenario_save.h"
#include "services/data_folder.h"
#include "trace/field.h"

enum { MSG_IDS_PER_RUN = 10000000, JOB_MS_PER_PAGE = 500 };

/* A node may have saved the ids of requests, or random ids of its own. If they came up again, it would take a new
 * request for a duplicate. */
void initial_state_configure(struct play *p)
{
	const struct data_folder *data = p->spec->data;
	if (!data)
		return;
	p->cluster.kept_data = data->path;
	p->cluster.earlier_runs = data->earlier_runs;
	if (data->earlier_runs)
		p->cluster.seed = rng_derive(p->cluster.seed, (uint64_t)data->earlier_runs);
	for (size_t i = 0; i < ARRAY_LEN(p->client); i++)
		p->client[i].msg_id += data->earlier_runs * MSG_IDS_PER_RUN;
}

static void note_loaded(struct play *p, const char *what)
{
	play_record(p, &(struct event){ .kind = EVENT_NOTE, .src = LANE_NONE, .dst = LANE_NONE,
		.text = slice_of(play_text(p, RECORDING_LOADED_MARK "%s", what)) });
}

static void store_fact(struct play *p, const char *key, struct slice value)
{
	if (p->store)
		store_describe(p->store, &(struct store_pair){ key, value }, 1);
}

static void save_service_write(void *play, const struct service_write *write)
{
	struct play *p = play;
	if (data_folder_save(p->spec->data, write, &p->err) != 0)
		play_stop_world(p);
}

static void load_data(struct play *p, struct data_folder *data)
{
	if (data_folder_restore(data, p->services, &p->err) != 0)
		play_stop_world(p);
	services_on_write(p->services, save_service_write, p);
	store_fact(p, STORE_DATA, slice_of(play_text(p, "%lld", (long long)data->earlier_runs)));
	if (data->earlier_runs)
		note_loaded(p, "the data of an earlier run");
}

static void load_input(struct play *p, const struct text_input *input)
{
	services_use_input(p->services, input);
	if (p->ops->deterministic)
		store_fact(p, STORE_INPUT, buf_as_slice(&input->text));
	note_loaded(p, play_text(p, "an input of %lld word%s on %lld page%s", (long long)input->words,
		input->words == 1 ? "" : "s", (long long)input->pages, input->pages == 1 ? "" : "s"));
}

void initial_state_load(struct play *p)
{
	if (p->spec->data)
		load_data(p, p->spec->data);
	if (p->spec->input)
		load_input(p, p->spec->input);
}

int64_t live_input_pages(const struct play *p)
{
	return p->spec->input ? p->spec->input->pages : 0;
}

void live_input_complete(struct play *p, struct slice *body, int64_t *timeout_ms)
{
	int64_t pages = live_input_pages(p), wanted;
	if (!pages)
		return;
	struct slice given = field_value(*body, "pages");
	if (!given.s)
		*body = slice_of(play_text(p, "%.*s,\"pages\":%lld}", (int)body->n - 1, body->s, (long long)pages));
	else if (slice_int(given, &wanted) && wanted > 0 && wanted < pages)
		pages = wanted;
	*timeout_ms += pages * JOB_MS_PER_PAGE;
}
