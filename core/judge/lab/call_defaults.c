#include "call_defaults.h"

#include <stdlib.h>

#include "base/file_list.h"
#include "calls.h"

static const struct {
	unsigned use;
	const char *types;
} named_uses[] = {
	{ CALL_READS, "read ap_read cp_read local_read get get_leader leader list keys scan poll list_committed_offsets "
		"query locate discover replica balance stock status stats stages results has_checkpoint held znodes members "
		"suspects phi config inspect bounds spans watch" },
	{ CALL_READS | CALL_NOT_POLLED, "echo lookup varint_encode varint_decode" },
	{ CALL_PRIVATE, "join leave reconfigure add_node remove_node add_member remove_member add_server remove_server "
		"topology move place split tune upgrade add_queue unsubscribe" },
	{ CALL_FIRST, "read get ap_read write put ap_write deposit" },
};

/* The errors are a list such as "14: aborted; 11: not the leader". */
static int error_about_leader(const char *errors)
{
	const char *at = errors ? strstr(errors, "leader") : NULL;
	while (at && at > errors && at[-1] != ';')
		at--;
	return at ? (int)strtol(at, NULL, 10) : 0;
}

struct call call_with_defaults(const struct call *row, const char *type)
{
	struct call call = row ? *row : (struct call){ 0 };
	if (call.use)
		return call;
	for (size_t i = 0; i < ARRAY_LEN(named_uses); i++)
		if (word_in(type, named_uses[i].types))
			call.use |= named_uses[i].use;
	call.use |= call.use & CALL_READS ? CALL_GUESSED : CALL_WRITES;
	if (!row || call_field_type(row, "epoch").n) /* it installs a configuration, as in a failover */
		call.use |= CALL_PRIVATE;
	if (row && (strstr(row->ask, "{ts:") || strstr(row->ask, " ts:"))) /* it reads the past */
		call.use |= CALL_NOT_POLLED;
	if (!call.to && call_field_type(row, "nodes").n)
		call.to = "first of nodes";
	if (!call.not_leader)
		call.not_leader = error_about_leader(call.errors);
	return call;
}
