#include "pbft.h"

#include "parts/bft.h"

bool pbft_is_signed(struct play *p, int node, const char *type, const json_t *about, const char *sig)
{
	return strcmp(sig, play_signature(p, node, pbft_members(p, type, json_get_int(about, "view", -1),
		json_get_int(about, "number", -1), json_get_string(about, "digest", "")))) == 0;
}

bool pbft_is_certificate(struct play *p, const char *type, const json_t *c)
{
	int valid = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		const char *sig = json_get_string(json_get(c, "sigs"), play_node_name(p, node), "");
		bool is_primary = strcmp(type, "prepare") == 0 && node == pbft_primary(p, json_get_int(c, "view", 0));
		valid += *sig && ((is_primary && pbft_is_signed(p, node, "pre_prepare", c, sig)) ||
			pbft_is_signed(p, node, type, c, sig));
	}
	return valid >= bft_quorum(p);
}

bool pbft_is_valid_change(struct play *p, int node, const json_t *change, int64_t view)
{
	const json_t *list = json_get(change, "prepared");
	const char *summary = "";
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *c = json_array_get(list, i);
		summary = play_text(p, "%s%s%lld %lld %s", summary, i ? " " : "", (long long)json_get_int(c, "view", -1),
			(long long)json_get_int(c, "number", -1), json_get_string(c, "digest", ""));
	}
	return json_get_int(change, "view", -1) == view &&
		strcmp(json_get_string(change, "digest", ""), play_digest(p, summary)) == 0 &&
		pbft_is_signed(p, node, "view_change", change, json_get_string(change, "sig", ""));
}
