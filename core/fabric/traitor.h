/* traitor.h - alters what a node sends, as a table of lies says (lie.h).
 *
 * How messages are signed: the config has "keys", a text for each node. A message that is signed has a member
 * "sig". The signed text is the values of the keys that `signs` names, with one space between them: "prepare 0 7
 * 5d41...". The signature is its HMAC-SHA256 (RFC 2104) with the sender's key, of which the first 32 hex digits are
 * sent. */
#ifndef DLAB_TRAITOR_H
#define DLAB_TRAITOR_H

#include "base/arena.h"
#include "trace/lie.h"
#include "trace/proto.h"

enum { TRAITOR_SAYS_MAX = 8, SIGNATURE_DIGITS = 32 };

/* Who lies in a run, and how: what a treason comes to with a seed. */
struct traitors {
	lane_set who;           /* 0: nobody */
	const struct lie *lies;
	const char *signs;
	struct slice config;    /* the test's */
};

struct traitors traitors_choose(const struct treason *, int nodes, struct slice config, uint64_t seed);

/* json_member (canon.h) for short names and without jansson, which the Docker agent does not link. */
struct slice message_field(struct slice object, const char *name);
/* Its "sig" is a string that is not empty. A library may write an empty one into messages that have no signature. */
bool message_has_signature(struct slice message);

/* What `sig` must be in a message of that node; `text` gets what is signed. */
void signature_of(const struct traitors *, const char *name, struct slice body, struct buf *text,
	char digits[SIGNATURE_DIGITS + 1]);

/* One of the messages that go out in the place of another. */
struct twist {
	struct slice body; /* in the arena, or the node's own */
	bool altered, withheld;
	int64_t late_ns;
};
/* What it sends to a lane in the place of that message; returns how many. */
int traitor_says(const struct traitors *, struct arena *, const struct lanes *, int node, int dst,
	const struct envelope *, struct twist out[TRAITOR_SAYS_MAX]);

#endif
