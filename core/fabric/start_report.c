#include "node_start.h"

#include "launcher.h"

json_t *start_report(const struct launcher *l)
{
	struct launch_summary s = launcher_summary(l);
	return json_pack("{s:s, s:s*, s:o*, s:o*}", "method", start_method_name(s.plan.method), "reason", s.plan.reason,
		"fallback", s.is_fallback ? json_true() : NULL, "unconfirmed", s.is_unconfirmed ? json_true() : NULL);
}

const char *start_report_fallback(const json_t *report)
{
	return json_is_true(json_get(report, "fallback")) ? json_get_string(report, "reason", NULL) : NULL;
}

bool start_report_is_unconfirmed(const json_t *report)
{
	return json_is_true(json_get(report, "unconfirmed"));
}
