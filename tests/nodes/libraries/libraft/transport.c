/* transport.c - the library's messages. Its field names are the lesson's, so only the types depend on -names. */
#include "node.h"

#include <string.h>

enum { BATCH_BYTES = 50000, ENTRY_OVERHEAD = 40 }; /* a message may have 60,000 bytes */

bool uses_lesson_names;

/* The leader's message that is being handled: its term, and the last index that it vouches for. */
static struct {
	raft_term term;
	raft_index verified;
} handled;

const char *transport_type(int message_type)
{
	static const char *const names[][2] = {
		[RAFT_IO_APPEND_ENTRIES] = { "Append", "append_entries" },
		[RAFT_IO_APPEND_ENTRIES_RESULT] = { "AppendResult", "append_entries_ok" },
		[RAFT_IO_REQUEST_VOTE] = { "Vote", "request_vote" },
		[RAFT_IO_REQUEST_VOTE_RESULT] = { "VoteResult", "request_vote_ok" },
		[RAFT_IO_INSTALL_SNAPSHOT] = { "Install", "install_snapshot" },
	};
	return names[message_type][uses_lesson_names];
}

/* --- sending --- */

static void put(struct dlab_text *body, const char *key, uint64_t value)
{
	dlab_put_int(body, key, (int64_t)value);
}

static struct dlab_text *new_body(int message_type, raft_term term)
{
	struct dlab_text *body = dlab_body(d, transport_type(message_type));
	put(body, "term", term);
	return body;
}

static unsigned entries_that_fit(const struct raft_append_entries *m)
{
	size_t size = 0;
	for (unsigned n = 0; n < m->n_entries; n++) {
		size += m->entries[n].buf.len + ENTRY_OVERHEAD;
		if (n > 0 && size > BATCH_BYTES)
			return n;
	}
	return m->n_entries;
}

/* Splits a batch that is too large for one message. Only the last part carries the commit index. */
static void send_entries(const char *to, struct raft_append_entries rest)
{
	for (;;) {
		unsigned n = entries_that_fit(&rest);
		struct dlab_text *body = new_body(RAFT_IO_APPEND_ENTRIES, rest.term), *entries = dlab_array(d);
		for (unsigned i = 0; i < n; i++)
			dlab_put(entries, NULL, entry_encode(&rest.entries[i]));
		dlab_put_string(body, "leader_id", raft.address);
		put(body, "prev_log_index", rest.prev_log_index);
		put(body, "prev_log_term", rest.prev_log_term);
		put(body, "leader_commit", n == rest.n_entries ? rest.leader_commit : 0);
		dlab_put(body, "entries", dlab_as_json(entries));
		dlab_send(d, to, body);
		if (n == rest.n_entries)
			return;
		rest.prev_log_index += n;
		rest.prev_log_term = rest.entries[n - 1].term;
		rest.entries += n;
		rest.n_entries -= n;
	}
}

static void send_append_result(const char *to, struct raft_append_entries_result m)
{
	struct dlab_text *body = new_body(RAFT_IO_APPEND_ENTRIES_RESULT, m.term);
	if (!m.rejected)
		m.last_log_index = workaround_acknowledged(m.last_log_index, handled.verified);
	dlab_put_bool(body, "success", !m.rejected && m.term == handled.term);
	put(body, "rejected", m.rejected);
	put(body, "last_log_index", m.last_log_index);
	dlab_send(d, to, body);
}

static void send_vote_request(const char *to, struct raft_request_vote m)
{
	struct dlab_text *body = new_body(RAFT_IO_REQUEST_VOTE, m.term);
	dlab_put_string(body, "candidate_id", raft.address);
	put(body, "last_log_index", m.last_log_index);
	put(body, "last_log_term", m.last_log_term);
	dlab_send(d, to, body);
}

static void send_vote_result(const char *to, struct raft_request_vote_result m)
{
	struct dlab_text *body = new_body(RAFT_IO_REQUEST_VOTE_RESULT, m.term);
	dlab_put_bool(body, "vote_granted", m.vote_granted);
	dlab_send(d, to, body);
}

static void send_snapshot(const char *to, struct raft_install_snapshot m)
{
	struct dlab_text *body = new_body(RAFT_IO_INSTALL_SNAPSHOT, m.term);
	struct raft_snapshot snapshot = { m.last_index, m.last_term, m.conf, m.conf_index, &m.data, 1 };
	dlab_put_string(body, "leader_id", raft.address);
	put(body, "last_included_index", m.last_index);
	put(body, "last_included_term", m.last_term);
	dlab_put(body, "snapshot", snapshot_encode(&snapshot));
	dlab_send(d, to, body);
}

static void sent(void *request)
{
	((struct raft_io_send *)request)->cb(request, 0);
}

static int send_message(struct raft_io *io, struct raft_io_send *request, const struct raft_message *m,
	raft_io_send_cb done)
{
	const char *to = node_name(m->server_id);
	if (m->type == RAFT_IO_APPEND_ENTRIES)
		send_entries(to, m->append_entries);
	else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT)
		send_append_result(to, m->append_entries_result);
	else if (m->type == RAFT_IO_REQUEST_VOTE)
		send_vote_request(to, m->request_vote);
	else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT)
		send_vote_result(to, m->request_vote_result);
	else
		send_snapshot(to, m->install_snapshot);
	request->cb = done;
	defer(sent, request);
	return 0;
}

void transport_connect(struct raft_io *io)
{
	io->send = send_message;
}

/* --- receiving --- */

static struct raft_append_entries decode_entries(struct dlab_json body)
{
	size_t n;
	struct raft_entry *entries = entries_decode(dlab_get(body, "entries"), &n);
	handled.verified = number(body, "prev_log_index") + n;
	return (struct raft_append_entries){ number(body, "term"), number(body, "prev_log_index"),
		number(body, "prev_log_term"), number(body, "leader_commit"), entries, (unsigned)n };
}

static struct raft_install_snapshot decode_snapshot(struct dlab_json body)
{
	struct raft_snapshot *s = snapshot_decode(dlab_get(body, "snapshot"));
	struct raft_install_snapshot m = { number(body, "term"), s->index, s->term, s->configuration,
		s->configuration_index, s->bufs[0] };
	handled.verified = s->index;
	raft_free(s->bufs);
	raft_free(s);
	return m;
}

static bool has_type(const struct dlab_msg *in, int message_type)
{
	return strcmp(in->type, transport_type(message_type)) == 0;
}

bool transport_decode(const struct dlab_msg *in, struct raft_message *m)
{
	struct dlab_json body = in->body;
	raft_term term = number(body, "term");
	*m = (struct raft_message){ .type = RAFT_IO_APPEND_ENTRIES, .server_id = node_id(in->src),
		.server_address = in->src };
	if (!m->server_id || !term)
		return false;
	handled.term = term;
	while (!has_type(in, m->type))
		m->type++;
	if (m->type == RAFT_IO_APPEND_ENTRIES)
		m->append_entries = decode_entries(body);
	else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT)
		m->append_entries_result = (struct raft_append_entries_result){ term, number(body, "rejected"),
			number(body, "last_log_index") };
	else if (m->type == RAFT_IO_REQUEST_VOTE)
		m->request_vote = (struct raft_request_vote){ .term = term, .candidate_id = m->server_id,
			.last_log_index = number(body, "last_log_index"), .last_log_term = number(body, "last_log_term") };
	else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT)
		m->request_vote_result = (struct raft_request_vote_result){ term, dlab_bool(dlab_get(body, "vote_granted")),
			raft_tribool_false };
	else
		m->install_snapshot = decode_snapshot(body);
	return true;
}
