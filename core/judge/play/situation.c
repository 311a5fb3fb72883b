#include "situation.h"

#include <stdio.h>
#include <stdlib.h>

#include "judge/lab/query.h"
#include "trace/phase_log.h"
#include "play.h"

/* False if the text is too long or the table is full. */
static bool add(struct situations *all, const char *what, bool reached)
{
	int i = 0;
	while (i < all->n && strcmp(all->at[i].what, what) != 0)
		i++;
	if (i == SITUATIONS_MAX || strlen(what) >= SITUATION_BYTES)
		return false;
	if (i == all->n)
		snprintf(all->at[all->n++].what, SITUATION_BYTES, "%s", what);
	all->at[i].reached |= reached;
	return true;
}

bool play_sometimes(struct play *p, bool occurred, const char *situation)
{
	if (!p->spec->test->storms && !add(&p->result->situations, situation, occurred))
		play_unknown(p, play_text(p, "invalid lab: a test can state %d situations of up to %d bytes each",
			SITUATIONS_MAX, SITUATION_BYTES - 1));
	return occurred;
}

const struct event *message_since(const struct play *p, uint64_t since, int kind, const char *type, lane_set from,
	lane_set to)
{
	FOR_EVENTS(e, p, since, kind, type)
		if (lane_is_node(&p->lanes, e->src) && lane_is_node(&p->lanes, e->dst) &&
			(from & lane_bit(e->src)) && (to & lane_bit(e->dst)))
			return e;
	return NULL;
}

void situations_merge(struct situations *all, const struct situations *more)
{
	for (int i = 0; i < more->n; i++)
		add(all, more->at[i].what, more->at[i].reached);
}

bool situations_all_reached(const struct situations *all)
{
	for (int i = 0; i < all->n; i++)
		if (!all->at[i].reached)
			return false;
	return true;
}

char *situations_missed_text(const struct situations *all, size_t runs)
{
	if (situations_all_reached(all))
		return NULL;
	struct buf text = BUF_EMPTY;
	if (runs == 1)
		buf_str(&text, "The run did not reach");
	else
		buf_printf(&text, "None of the %zu runs reached", runs);
	const char *before = " the situation in which ";
	for (int i = 0; i < all->n; i++)
		if (!all->at[i].reached) {
			buf_printf(&text, "%s%s", before, all->at[i].what);
			before = ", or the one in which ";
		}
	buf_str(&text, ". The test passes, but has not checked that case.");
	char *result = xstrdup(buf_cstr(&text));
	buf_done(&text);
	return result;
}

char *unchecked_text(const struct situations *all, size_t runs, const json_t *skipped)
{
	struct buf text = BUF_EMPTY;
	char *missed = situations_missed_text(all, runs);
	buf_str(&text, missed ? missed : "");
	skipped_print(&text, skipped);
	char *result = text.n ? xstrdup(buf_cstr(&text)) : NULL;
	free(missed);
	buf_done(&text);
	return result;
}

json_t *situations_to_json(const struct situations *all)
{
	json_t *list = json_array();
	for (int i = 0; i < all->n; i++)
		json_array_append_new(list, json_pack("{s:s, s:b}", "what", all->at[i].what, "reached", all->at[i].reached));
	return list;
}

void situations_merge_json(struct situations *all, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *one = json_array_get(list, i);
		add(all, json_get_string(one, "what", ""), json_is_true(json_get(one, "reached")));
	}
}
