#include "byzantine_rules.h"

#include <stdlib.h>

static void encode_string(struct buf *out, const char *key, const char *value)
{
	if (!value)
		return;
	buf_printf(out, "\"%s\":", key);
	buf_json_string(out, slice_of(value));
	buf_char(out, ',');
}

void byzantine_rules_encode(struct buf *out, const struct traitors *rules)
{
	buf_char(out, '{');
	encode_string(out, "signs", rules->signs);
	buf_str(out, "\"config\":");
	buf_json_string(out, rules->config.n ? rules->config : SLICE("{}"));
	buf_str(out, ",\"rules\":[");
	for (const struct lie *rule = rules->lies; rule->of; rule++) {
		buf_str(out, rule == rules->lies ? "{" : ",{");
		encode_string(out, "of", rule->of);
		encode_string(out, "with", rule->with);
		encode_string(out, "set", rule->set);
		encode_string(out, "swap", rule->swap);
		buf_printf(out, "\"to\":%llu,\"withhold\":%d,\"besides\":%d,\"late_ms\":%lld}",
			(unsigned long long)rule->to, rule->withhold, rule->besides, (long long)rule->late_ms);
	}
	buf_str(out, "]}");
}

/* NULL if the key is absent. */
static const char *decode_string(struct arena *arena, struct slice object, const char *key)
{
	struct slice quoted = message_field(object, key);
	if (quoted.n < 2)
		return NULL;
	struct slice text = json_key((struct slice){ quoted.s + 1, quoted.n - 2 }, arena_alloc(arena, quoted.n), quoted.n);
	return arena_printf(arena, "%.*s", SLICE_ARG(text));
}

/* Half of a lane_set is unsigned, so slice_int cannot read it. */
static uint64_t decode_int(struct slice object, const char *key)
{
	struct slice digits = message_field(object, key);
	return digits.s ? strtoull(digits.s, NULL, 10) : 0;
}

struct traitors byzantine_rules_decode(struct arena *arena, struct slice line)
{
	struct slice list = message_field(line, "rules");
	struct slice item;
	size_t count = 0;
	for (size_t pos = 0; json_item_next(list, &pos, &item);)
		count++;
	struct lie *rules = arena_alloc(arena, (count + 1) * sizeof *rules);
	for (size_t pos = 0, i = 0; json_item_next(list, &pos, &item); i++)
		rules[i] = (struct lie){
			.of = decode_string(arena, item, "of"),
			.with = decode_string(arena, item, "with"),
			.set = decode_string(arena, item, "set"),
			.swap = decode_string(arena, item, "swap"),
			.to = decode_int(item, "to"),
			.withhold = decode_int(item, "withhold") != 0,
			.besides = decode_int(item, "besides") != 0,
			.late_ms = (int64_t)decode_int(item, "late_ms"),
		};
	rules[count] = (struct lie){ 0 };
	const char *config = decode_string(arena, line, "config");
	return (struct traitors){ .lies = rules, .signs = decode_string(arena, line, "signs"),
		.config = config ? slice_of(config) : SLICE_NONE };
}

int64_t byzantine_max_delay_ns(const struct traitors *rules)
{
	int64_t max_ms = 0;
	for (const struct lie *rule = rules->lies; rule->of; rule++)
		if (rule->late_ms > max_ms)
			max_ms = rule->late_ms;
	return max_ms * NS_PER_MS;
}
