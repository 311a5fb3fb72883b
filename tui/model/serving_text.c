#include "sharing.h"

void serving_print(struct buf *b, const struct dash *d)
{
	const json_t *status = d->live ? source_serving(d->source) : NULL, *commands = json_get(status, "commands");
	long long waiting = d->live_sim && !d->playing ? json_get_int(status, "waiting", 0) : 0;
	if (waiting == 1)
		buf_str(b, "A client is waiting while time is paused. Press Space to continue.\n");
	else if (waiting)
		buf_printf(b, "%lld clients are waiting while time is paused. Press Space to continue.\n", waiting);
	else if (json_get(status, "notice"))
		buf_printf(b, "%s\n", json_text(status, "notice"));
	else
		for (size_t i = 0; i < json_array_size(commands); i++)
			buf_printf(b, "Try: %s\n", json_string_value(json_array_get(commands, i)));
	if (json_get(status, "ports"))
		buf_printf(b, "serving %s", json_text(status, "ports"));
	else if (json_get(status, "url"))
		buf_printf(b, "serving %s", json_text(status, "url"));
	if (status && d->view == VIEW_FLOW && d->survey.refresh_ops && !d->all)
		buf_str(b, "; :all shows the refreshes");
}
