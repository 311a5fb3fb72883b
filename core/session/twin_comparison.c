#include "twin_comparison.h"

#include <stdlib.h>

#include "base/text.h"
#include "judge/play/run.h"
#include "scenario/run_command.h"
#include "trace/field.h"
#include "trace/proto.h"
#include "trace/store/store_twin.h"
#include "verdict/body_text.h"
#include "verdict/live_report.h"
#include "verdict/parting.h"

void twin_print_reply(struct buf *b, struct slice body)
{
	json_t *reply = body_is_object(body) ? field_document(body) : NULL;
	json_object_del(reply, "msg_id");
	json_object_del(reply, "in_reply_to");
	bool is_error = strcmp(json_text(reply, "type"), "error") == 0;
	if (is_error)
		json_object_del(reply, "text");
	char *sorted = json_dumps(reply, JSON_COMPACT | JSON_SORT_KEYS);
	body_abridge(b, sorted ? slice_of(sorted) : body.n ? body : SLICE("no reply"), SLICE_NONE, body.n + 100);
	int64_t code = json_get_int(reply, "code", -1);
	if (is_error)
		buf_printf(b, " (%s)", proto_error_definite(code) ? proto_error_name(code) : "outcome unknown");
	free(sorted);
	json_decref(reply);
}

struct side {
	struct store_loaded loaded;
	uint64_t evidence[EVIDENCE_MAX]; /* of its violation */
	bool is_variant;
};

static int side_load(struct side *s, const char *path, struct err *e)
{
	struct store_run *run = store_open(path, e);
	if (!run)
		return -1;
	json_t *report = live_report_of(run), *evidence = json_get(json_get(report, "violation"), "evidence");
	for (size_t i = 0; i < EVIDENCE_MAX; i++)
		s->evidence[i] = (uint64_t)json_integer_value(json_array_get(evidence, i));
	s->is_variant = store_meta_get(run, STORE_TWIN_VARIANT).s;
	int rc = store_load(run, &s->loaded, e);
	json_decref(report);
	store_close(run);
	return rc;
}

/* The side that has broken a rule decides which step matters. */
static json_t *parting_of(const struct side both[2], struct err *why)
{
	bool blames_twin = !both[0].evidence[0] && both[1].evidence[0];
	json_t *parting = parting_find(both[blames_twin].loaded.trace, both[!blames_twin].loaded.trace,
		both[blames_twin].evidence, EVIDENCE_MAX), *versions = json_get(parting, "versions");
	if (blames_twin) {
		json_array_append(versions, json_array_get(versions, 0));
		json_array_remove(versions, 0);
	}
	if (parting && (both[0].is_variant || json_is_true(json_get(parting, "one_design"))))
		return parting;
	err_set(why, parting ? "The two are different designs, so no single step explains how they differ." :
		"The two have not parted: their nodes have taken the same steps.");
	json_decref(parting);
	return NULL;
}

json_t *twin_find_parting(const char *run, const char *twin, struct err *why)
{
	struct side *both = xcalloc(2, sizeof *both);
	char *twin_path = twin ? xstrdup(twin) : store_twin_path(run);
	json_t *parting = NULL;
	if (side_load(&both[0], run, why) == 0) {
		if (side_load(&both[1], twin_path, why) == 0) {
			parting = parting_of(both, why);
			store_loaded_done(&both[1].loaded);
		}
		store_loaded_done(&both[0].loaded);
	}
	free(twin_path);
	free(both);
	return parting;
}

struct slice twin_side_name(const char *sides, int side)
{
	size_t bar = strcspn(sides, "|");
	return line_trim(side ? slice_of(sides + bar + (sides[bar] != '\0')) : (struct slice){ sides, bar });
}

void twin_print_parting(struct buf *b, const char *run, const char *twin, const char *sides)
{
	struct err why;
	json_t *parting = twin_find_parting(run, twin, &why);
	buf_printf(b, "%s\n", parting ? "The step at which the two part:" : why.text);
	struct buf names[2] = {};
	for (int i = 0; i < 2; i++)
		text_add(&names[i], twin_side_name(sides, i), SIZE_MAX, false);
	if (parting)
		parting_print(b, parting, buf_cstr(&names[0]), buf_cstr(&names[1]));
	buf_done(&names[0]);
	buf_done(&names[1]);
	json_decref(parting);
}
