#include "link_settings.h"

/* The senders whose link to a lane has a fault of this kind now. */
static lane_set affected(const struct moment *m, int kind, int to)
{
	return (kind == FAULT_LATE ? moment_late(m, to) : moment_links(m, kind)[to]) & ~lane_bit(to);
}

/* Whether a setting gives some link its value. With `only_affected`, that link must have a fault now. */
static bool applies(const struct moment *m, int i, int peers, bool only_affected)
{
	for (int to = 0; to < peers; to++)
		if (moment_setting_senders(m, i, to) & (only_affected ? affected(m, m->setting[i].kind, to) : ~(lane_set)0))
			return true;
	return false;
}

static bool has_forgotten(const struct moment *m, int kind, int peers)
{
	for (int to = 0; to < peers; to++) {
		lane_set unknown = affected(m, kind, to);
		for (const struct fault *f = m->setting; f < m->setting + m->settings; f++)
			unknown &= f->kind == kind && (f->to & lane_bit(to)) ? ~f->from : unknown;
		if (unknown)
			return true;
	}
	return false;
}

/* A setting such as "loss n1 > n2 0%" is shown only as an exception to an earlier one. */
static void print_kind(struct buf *b, const struct moment *m, const struct lanes *l, int kind, int peers,
	const char *separator)
{
	bool any = has_forgotten(m, kind, peers);
	if (any)
		buf_printf(b, "%s%s ... (see Timeline)", b->n ? separator : "", fault_kind_name(kind));
	for (int i = 0; i < m->settings; i++)
		if (m->setting[i].kind == kind && applies(m, i, peers, !any || kind == FAULT_LATE)) {
			buf_str(b, b->n ? separator : "");
			fault_print(b, l, &m->setting[i]);
			any = true;
		}
}

void link_settings_print(struct buf *b, const struct moment *m, const struct lanes *l, int peers, const char *separator)
{
	print_kind(b, m, l, FAULT_LOSS, peers, separator); /* first, because the line may be cut off */
	for (int kind = 0; kind < FAULT_KIND_COUNT; kind++)
		if (kind != FAULT_LOSS && moment_keeps_setting(kind))
			print_kind(b, m, l, kind, peers, separator);
}
