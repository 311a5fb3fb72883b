#include "list.h"

static bool is_evidence_or_its_request(const struct dash *d, uint64_t seq)
{
	const uint64_t *evidence;
	size_t count = source_evidence(d->source, &evidence);
	for (size_t i = 0; i < count; i++) {
		const struct event *e = source_at(d->source, evidence[i]);
		if (evidence[i] == seq || (e && e->kind == EVENT_REPLY && e->request == seq))
			return true;
	}
	return false;
}

bool refresh_is_hidden(const struct dash *d, uint64_t seq)
{
	return !d->all && survey_is_refresh(&d->survey, seq) && !is_evidence_or_its_request(d, seq);
}
