#include "bank_crashes.h"

#include "judge/lab/phase.h"
#include "judge/play/play.h"
#include "judge/rules/bank.h"
#include "trace/phase_log.h"
#include "boundary_crashes.h"

enum { REPLY_MS = 200, RESOLVE_MS = 5000 };

/* The amounts differ, so that a verdict can name the transfer. */
static const struct op *begin_transfer(struct play *p, int64_t round)
{
	const char *body = play_text(p, "{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":%lld}",
		41 + (long long)round);
	return play_send_body(p, -1, 0, slice_of(body), REPLY_MS);
}

static void read_bank(struct play *p, int64_t)
{
	play_for(p, RESOLVE_MS);
	bank_need_read(p);
}

static void transfer_back(struct play *p, int64_t round)
{
	bank_need_transfer(p, 1, 0, 61 + round);
}

void bank_crash_in_first_transfer(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = (int)play_phase_number(p), .begin = begin_transfer,
		.verify = read_bank, .write = transfer_back });
	bank_judge(p);
}

bool bank_is_of_first_save(const struct play *p, const struct op *op)
{
	const json_t *phase = phase_log_at_event(p->result->phase_log, op->call_seq);
	return strcmp(json_get_string(phase, "id", ""), "first-save") == 0;
}
