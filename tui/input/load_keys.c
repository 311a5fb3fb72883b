#include "load_keys.h"

#include "call_origin.h"
#include "compare.h"
#include "injection.h"
#include "run_command.h"

struct current_load {
	int clients;          /* 0 unless it is `load N` */
	struct slice options; /* the words after the number, such as the test; borrowed from the source */
};

static struct current_load current_load(struct dash *d)
{
	struct current_load load = { .options = SLICE("") };
	const struct event *e = source_at(d->source, survey_load_at(&d->survey, d->at));
	if (!e)
		return load;
	load.clients = survey_clients_at(&d->survey, d->source, d->at);
	load.options = run_command_of(e);
	line_take_word(&load.options);
	line_take_word(&load.options);
	return load;
}

static void set_clients(struct dash *d, const struct current_load *load, int clients)
{
	struct buf line = BUF_EMPTY;
	if (clients)
		buf_printf(&line, "load %d%s%.*s", clients, load->options.n ? " " : "", SLICE_ARG(load->options));
	else
		buf_str(&line, "load off");
	inject(d, buf_cstr(&line));
	buf_done(&line);
}

void load_key_more(struct dash *d, const char *arg)
{
	(void)arg;
	struct current_load load = current_load(d);
	if (load.clients >= LOAD_CLIENTS_MAX)
		dash_say(d, true, "no change: the load has at most %d clients", LOAD_CLIENTS_MAX);
	else
		set_clients(d, &load, int_min(int_max(2 * load.clients, 1), LOAD_CLIENTS_MAX));
}

void load_key_fewer(struct dash *d, const char *arg)
{
	(void)arg;
	struct current_load load = current_load(d);
	if (!survey_load_at(&d->survey, d->at))
		dash_say(d, true, "no change: the load is off; ) starts it with one client");
	else
		set_clients(d, &load, load.clients / 2);
}
