#include "node_summary.h"

#include "base/compare.h"
#include "model/sharing.h"
#include "pictures/experiment_log.h"

constexpr double FRESH_MS = 250;

const struct lab_terms *board_terms(const struct dash *d)
{
	return lab_terms_of(slice_of(source_meta(d->source, STORE_LAB)), slice_of(source_meta(d->source, STORE_OPTIONS)));
}

void cluster_state_init(struct cluster_state *s, struct dash *d, struct grid *g)
{
	*s = (struct cluster_state){ .d = d, .g = g, .lanes = source_lanes(d->source), .moment = dash_moment(d) };
	s->terms = board_terms(d);
	s->board = boards_at(&d->survey.boards, d->source, d->at);
	s->traffic = traffic_at(&d->survey.traffic, d->source, d->at);
	s->sides = reachability_sides(s->moment, s->lanes->nodes, s->side, s->order);
	s->now_ms = (uint32_t)(d->t_ns / NS_PER_MS);
	uint32_t recent_ms = (uint32_t)(FRESH_MS * (d->speed < 1 ? d->speed : 1));
	s->fresh_ms = s->now_ms > recent_ms ? s->now_ms - recent_ms : 0;
	if (d->mark_ns >= 0 && !d->playing) /* in a demo, all that its step has changed */
		s->fresh_ms = (uint32_t)(d->mark_ns / NS_PER_MS);
}

bool has_link_within_side(const struct cluster_state *s, enum link_state state)
{
	for (int a = 0; a < s->lanes->nodes; a++)
		for (int b = 0; b < a; b++)
			if (s->side[a] == s->side[b] && link_between(s->moment, a, b) == state)
				return true;
	return false;
}

struct node_status node_status(const struct cluster_state *s, int node)
{
	const struct board_row *row = &s->board->row[node];
	const struct pbft_roles *pbft = &s->traffic->pbft;
	const char *star = utf8_or(s->g, "\xe2\x98\x85", "*");
	const char *role = lab_role(s->terms, row->role);
	int life = s->moment->node[node].life;
	if (life == LIFE_DOWN && !row->started)
		return (struct node_status){ "-", "not started", LOOK_DIM };
	if (life == LIFE_DOWN && row->has_finished)
		return (struct node_status){ "-", "finished", LOOK_DIM };
	if (life == LIFE_DOWN)
		return (struct node_status){ utf8_or(s->g, "\xe2\x9c\x97", "x"), "down", LOOK_RED };
	if (s->moment->node[node].scripted)
		return (struct node_status){ "=", "grader", LOOK_DIM };
	if (life == LIFE_PAUSED)
		return (struct node_status){ utf8_or(s->g, "\xe2\x80\x96", "="), "paused", LOOK_YELLOW };
	if (pbft->byzantine >> node & 1)
		return (struct node_status){ "!", "Byzantine", LOOK_RED };
	if (pbft->primary == node)
		return (struct node_status){ star, "primary", LOOK_GREEN };
	if (row->leads)
		return (struct node_status){ star, role, row->tone ? look_tone(row->tone) : LOOK_GREEN };
	return (struct node_status){ "", !*row->role && pbft->primary >= 0 ? "backup" : role, look_tone(row->tone) };
}

void print_span(struct buf *b, int64_t ns)
{
	long long ms = ns / NS_PER_MS + (ns % NS_PER_MS > 0);
	if (ms < 1000)
		buf_printf(b, "%lldms", ms);
	else if (ms < 100000)
		buf_printf(b, "%lld.%llds", ms / 1000, ms % 1000 / 100);
	else
		buf_printf(b, "%llds", ms / 1000);
}

int live_log_lines(const struct cluster_state *s, int spare, int most_spare)
{
	enum { LEAST = 6, MOST = 9, WITH_AUDIENCE = 4 }; /* beside an audience's table, it lists no requests */
	int usual = sharing_audience(s->d) ? WITH_AUDIENCE : int_max(LEAST, int_min(spare, MOST));
	if (usual <= most_spare)
		return usual;
	struct experiment_log log;
	experiment_log_read(&log, s->d, s->board, s->terms);
	return int_max(most_spare, log.lines ? int_min(usual, log.lines + 1) : 0);
}

/* A kernel drops silently, so on docker the trace records a loss only after a grace period. */
bool flight_is_shown(const struct cluster_state *s, const struct flight *f)
{
	const struct moment *m = s->moment;
	if (m->manual ? f->ended : !flight_is_active(f, s->d->t_ns))
		return false;
	if (!lane_is_node(s->lanes, f->src) || !lane_is_node(s->lanes, f->dst))
		return true;
	if (f->detail && !link_is_blocked(m, f->src, f->dst))
		return false;
	bool slow = moment_slow(m, f->dst) & lane_bit(f->src);
	bool drops = moment_link(m, FAULT_CUT, f->src, f->dst) || (moment_link(m, FAULT_LOSS, f->src, f->dst) && !slow);
	return !drops || s->d->t_ns - f->sent_ns <= s->traffic->latency_ns ||
		strcmp(source_meta(s->d->source, STORE_FABRIC), "docker") != 0;
}
