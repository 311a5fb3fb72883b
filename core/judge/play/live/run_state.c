#include "run_state.h"

#include "judge/lab/registry.h"

const struct lab *run_state_lab(const char *lab, const char *options)
{
	json_t *settings = options ? json_loads(options, 0, NULL) : NULL;
	const struct lab *found = registry_find(json_get_string(settings, "lab", lab));
	json_decref(settings);
	return found;
}

const struct event *run_state_previous(const struct run_state *s, int kind, uint64_t *seq)
{
	for (*seq = *seq ? *seq - 1 : s->now->seq; *seq && s->now->seq - *seq < RUN_STATE_LOOK_BACK; --*seq) {
		const struct event *e = s->event(s->ctx, *seq);
		if (!e || e->kind == kind)
			return e;
	}
	return NULL;
}

enum life run_state_life(const struct run_state *s, int node)
{
	return s->now->node[node].killed ? LIFE_DOWN : (enum life)s->now->node[node].life;
}

struct roles run_state_roles(const struct run_state *s)
{
	const struct lab_terms *terms = lab_terms_of(slice_of(s->lab ? s->lab->id : ""), SLICE_NONE);
	return (struct roles){ .lanes = s->lanes, .terms = terms, .now = s->now, .event = s->event, .ctx = s->ctx };
}

int64_t run_state_role(const struct run_state *s, int node, struct buf *role)
{
	struct roles roles = run_state_roles(s);
	return role_of_node(&roles, node, role);
}

bool run_state_is_role(const struct run_state *s, struct slice word)
{
	struct roles roles = run_state_roles(s);
	return role_exists(&roles, word);
}
