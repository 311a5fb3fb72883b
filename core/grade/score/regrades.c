#include "decisions.h"

#include "grade/intake/records.h"

bool item_is_test(const char *item)
{
	return strchr(item, '/');
}

bool regrade_drops(const json_t *row)
{
	return record_has(row, "regrade", "dropped");
}

void regrade_print(struct buf *b, const json_t *row)
{
	buf_str(b, regrade_drops(row) ? "dropped" : "full points");
	buf_str(b, json_get(row, "everyone") ? " for everyone" : "");
}

/* Points for everyone are not for a lab that is missing from the submission. */
static const json_t *regrade_of(const json_t *regrades, const struct grade *g)
{
	char *item = xasprintf("%s/%s", g->lab, g->test);
	const json_t *row = record_element(regrades, item, 0);
	free(item);
	return json_get(row, "everyone") && strcmp(g->verdict, "not handed in") == 0 ? NULL : row;
}

void regrades_apply(const json_t *regrades, struct grade *g, int n)
{
	double total = 0, kept = 0;
	for (int i = 0; i < n && json_object_size(regrades); i++) {
		g[i].regrade = regrade_of(regrades, &g[i]);
		total += g[i].of;
		kept += regrade_drops(g[i].regrade) ? 0 : g[i].of;
	}
	for (int i = 0; i < n && total > 0; i++) {
		if (kept == 0) { /* no test is left to take the points, so each counts as it ran */
			g[i].regrade = NULL;
			continue;
		}
		double factor = regrade_drops(g[i].regrade) ? 0 : total / kept;
		g[i].of *= factor;
		g[i].earned = g[i].regrade ? g[i].of : g[i].earned * factor;
	}
}
