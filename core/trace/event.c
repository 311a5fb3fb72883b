#include "event.h"

#include "byzantine_mark.h"

#include "fault.h"

#include "lanes.h"

struct kind_text {
	const char *name, *meaning;
};

static const struct kind_text kinds[EVENT_KIND_COUNT] = {
#define X(name, text, meaning) [EVENT_##name] = { text, meaning },
	EVENT_KINDS(X)
#undef X
};

static const char *const drops[DROP_COUNT] = {
#define X(name, text) [DROP_##name] = text,
	DROP_REASONS(X)
#undef X
};

static const char *const bads[BAD_COUNT] = {
#define X(name, text) [BAD_##name] = text,
	BAD_REASONS(X)
#undef X
};

const char *event_kind_name(int kind)
{
	return kind >= 0 && kind < EVENT_KIND_COUNT ? kinds[kind].name : "?";
}

const char *event_kind_meaning(int kind)
{
	return kind >= 0 && kind < EVENT_KIND_COUNT ? kinds[kind].meaning : "?";
}

const char *drop_name(int why)
{
	return why >= 0 && why < DROP_COUNT ? drops[why] : "?";
}

const char *bad_name(int why)
{
	return why >= 0 && why < BAD_COUNT ? bads[why] : "?";
}

const char *drop_text(int why)
{
	return why == DROP_WITHHELD ? "withheld by the Byzantine replica" : drop_name(why);
}

const char *bad_text(int why)
{
	switch (why) {
	case BAD_WRONG_SRC: return "wrote a message whose \"src\" is not its own name";
	case BAD_ECHO: return "wrote its input line back unchanged";
	case BAD_FLOOD: return "exceeded the output limits";
	case BAD_BAD_DLAB: return "wrote an invalid message to \"dlab\"";
	case BAD_NO_NEWLINE: return "wrote a message without a newline";
	case BAD_TOO_DEEP: return "wrote JSON that is nested too deeply";
	case BAD_NODE_ZERO: return "wrote to \"n0\", but the first node is n1";
	default: return bad_name(why);
	}
}

const char *work_kind_name(int kind)
{
	static const char *const names[WORK_KIND_COUNT] = {
		[WORK_RECEIVE] = "receiving", [WORK_SEND] = "sending", [WORK_SYNC] = "syncing",
	};
	return kind >= 0 && kind < WORK_KIND_COUNT ? names[kind] : "?";
}

bool event_is_report(int kind)
{
	return kind == EVENT_STATE || kind == EVENT_APPLY || kind == EVENT_SHOW;
}

bool event_is_lie(const struct event *e)
{
	int alteration = e->why & MARK_ALTERATION;
	return (e->kind == EVENT_SEND || e->kind == EVENT_REPLY) && alteration > ALTERED_NOT && alteration < ALTERED_COUNT;
}

/* A lost message happens at nobody's place: its receiver never knew of it. */
bool event_is_damage(const struct event *e)
{
	return e->kind == EVENT_NOTE && (e->arg == FAULT_POWERLOSS || e->arg == FAULT_CORRUPT);
}

int event_lane(const struct event *e)
{
	switch (e->kind) {
	case EVENT_DROP:
	case EVENT_FAULT:
	case EVENT_NOTE:
	case EVENT_VERDICT:
	case EVENT_QUEUE:
	case EVENT_COST:
		return LANE_NONE;
	case EVENT_RECV:
	case EVENT_CALL:
		return e->dst;
	default:
		return e->src;
	}
}
