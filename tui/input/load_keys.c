#include "key_actions.h"

#include "base/compare.h"
#include "model/injection.h"
#include "scenario/run_command.h"
#include "trace/call_origin.h"

struct current_load {
	int size;             /* the N of `load N` or `load N/s`; otherwise 0 */
	bool is_rate;
	struct slice options; /* the words after the number, such as the test; borrowed from the source */
};

static struct current_load current_load(struct dash *d)
{
	struct current_load load = { .options = SLICE("") };
	const struct event *e = source_at(d->source, survey_load_at(&d->survey, d->at));
	if (!e)
		return load;
	struct load_command command = run_load_of(run_command_of(e));
	load.is_rate = command.rate > 0;
	load.size = load.is_rate ? command.rate : command.clients;
	load.options = run_command_of(e);
	line_take_word(&load.options);
	line_take_word(&load.options);
	return load;
}

static void set_size(struct dash *d, const struct current_load *load, int size)
{
	struct buf line = BUF_EMPTY;
	if (size)
		buf_printf(&line, "load %d%s%s%.*s", size, load->is_rate ? "/s" : "", load->options.n ? " " : "",
			SLICE_ARG(load->options));
	else
		buf_str(&line, "load off");
	inject(d, buf_cstr(&line));
	buf_done(&line);
}

void load_key_more(struct dash *d, const char *)
{
	struct current_load load = current_load(d);
	int most = load.is_rate ? LOAD_RATE_MAX : LOAD_CLIENTS_MAX;
	if (load.size >= most)
		dash_say(d, true, "no change: the load has at most %d %s", most, load.is_rate ? "requests/s" : "clients");
	else
		set_size(d, &load, int_min(int_max(2 * load.size, 1), most));
}

void load_key_fewer(struct dash *d, const char *)
{
	struct current_load load = current_load(d);
	if (!survey_load_at(&d->survey, d->at))
		dash_say(d, true, "no change: the load is off; ) starts it with one client");
	else
		set_size(d, &load, load.size / 2);
}
