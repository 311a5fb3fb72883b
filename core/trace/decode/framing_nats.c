/* framing_nats.c - the protocol of NATS's clients and routes. Only publications, deliveries, subscriptions and errors
 * are messages. A subscription comes last in its packet's label, and inboxes for replies are left out. */
#include <strings.h>

#include "base/shorten.h"
#include "framing.h"

struct nats {
	bool is_route;                        /* so an account precedes each subject, unless the route has only one */
	bool has_one_account;
	bool has_info[2];                     /* by side. A later INFO is gossip about other routes */
	char subscription[DECODED_NAME_SIZE]; /* the last one in this packet */
};

/* Fields are separated by spaces or tabs. */
static struct slice nats_take_word(struct slice *line)
{
	struct slice word = text_before(text_before(*line, ' '), '\t');
	*line = payload_skip(*line, word.n + payload_span(payload_skip(*line, word.n), " \t"));
	return word;
}

static bool nats_is_one_of(struct slice line, const char *operations)
{
	struct slice word = nats_take_word(&line);
	for (struct slice rest = slice_of(operations), next; (next = text_take(&rest, ' ')).n;)
		if (next.n == word.n && strncasecmp(next.s, word.s, word.n) == 0)
			return true;
	return false;
}

/* Removes the number at the end of the line. Negative if there is none. */
static int64_t nats_take_size(struct slice *line)
{
	struct slice rest = *line, digits = nats_take_word(&rest);
	while (rest.n)
		digits = nats_take_word(&rest);
	int64_t size;
	line->n = (size_t)(digits.s - line->s);
	return slice_int(digits, &size) && size < UNIT_SIZE_MAX ? size : -1;
}

static int64_t nats_measure(struct reading *, struct slice s)
{
	struct slice rest = s, line = payload_take_line(&rest);
	bool has_payload = nats_is_one_of(line, "PUB HPUB MSG HMSG RMSG LMSG");
	bool is_known = has_payload || nats_is_one_of(line, "INFO CONNECT SUB UNSUB PING PONG +OK -ERR RS+ RS- LS+ LS-");
	if (line.n == s.n)
		return is_known || s.n <= strlen("CONNECT") ? UNIT_INCOMPLETE : UNIT_INVALID;
	int64_t payload = has_payload ? nats_take_size(&line) : 0;
	return is_known && payload >= 0 ? (int64_t)(s.n - rest.n) + payload + (has_payload ? 2 : 0) : UNIT_INVALID;
}

/* Many text protocols have a PING or a MSG, so only a greeting decides a connection's protocol. */
static bool nats_recognizes(const struct reading *r, struct slice s)
{
	static const char *const keys[] = { "\"verbose\"", "\"pass\"", "\"auth_token\"", "\"jwt\"" };
	for (size_t i = 0; payload_begins(s, "CONNECT {") && i < ARRAY_LEN(keys); i++)
		if (text_after(s, keys[i]).n)
			return true;
	return payload_begins(s, "INFO {\"server_id\"") || (r->state && nats_measure(NULL, s) > 0);
}

/* JetStream's subject is $JS.ACK.stream.consumer.deliveries.seq.N.N.N; a longer form has two words before "stream". */
static void nats_report_ack(struct reading *r, struct slice subject, struct slice payload)
{
	struct slice word[10];
	for (size_t i = 0; i < ARRAY_LEN(word); i++)
		word[i] = text_take(&subject, '.');
	const struct slice *stream = word + (word[9].n ? 4 : 2);
	struct buf label = BUF_EMPTY;
	buf_slice(&label, payload_is_text(payload) ? text_before(payload, ' ') : SLICE("+ACK"));
	buf_printf(&label, " %.*s seq=%.*s", SLICE_ARG(stream[0]), SLICE_ARG(stream[3]));
	decoded_add(r->out, "ACK", "", buf_as_slice(&label));
	buf_done(&label);
}

static void nats_report(struct reading *r, struct slice line, struct slice subject, struct slice content)
{
	const char *verb = nats_is_one_of(line, "PUB HPUB") ? "PUB" : "MSG";
	size_t size = (size_t)nats_take_size(&line);
	size_t header_size = nats_is_one_of(line, "HPUB HMSG") ? (size_t)nats_take_size(&line) : 0;
	struct slice headers = text_after(payload_start(content, header_size), "NATS/1.0");
	struct slice payload = payload_skip(payload_start(content, size), header_size);
	if (payload_begins(subject, "$JS.ACK.")) {
		nats_report_ack(r, subject, payload);
		return;
	}
	struct buf fields = BUF_EMPTY;
	buf_slice(&fields, payload_begins(subject, "_INBOX.") ? SLICE("reply") : subject);
	buf_str(&fields, size > header_size ? " " : "");
	body_print(&fields, (struct unit){ payload, size > header_size ? size - header_size : 0 });
	buf_str(&fields, payload_is_text(headers) ? " " : "");
	body_print(&fields, (struct unit){ headers, payload_is_text(headers) ? headers.n : 0 });
	decoded_add(r->out, verb, verb, buf_as_slice(&fields));
	buf_done(&fields);
}

static void nats_take(struct reading *r, struct unit u)
{
	struct nats *nats = r->state;
	struct slice content = u.start, line = payload_take_line(&content);
	struct slice words = line, operation = nats_take_word(&words);
	nats->is_route |= nats_is_one_of(line, "RS+ RMSG");
	if (nats_is_one_of(line, "INFO") && !nats->has_info[r->side]) {
		nats->has_info[r->side] = true;
		nats->has_one_account |= !nats->is_route && body_json_member(words, "route_account").n > strlen("\"\"");
	}
	if (nats->is_route && nats_is_one_of(line, "LMSG")) /* it begins with the cluster of its origin */
		nats_take_word(&words);
	struct slice subject = nats_take_word(&words), second = nats_take_word(&words);
	nats->has_one_account |= !words.n && nats_is_one_of(line, "RMSG"); /* in case a sample has missed the INFO */
	if (nats->is_route && !nats->has_one_account)
		subject = second;
	if (u.size > u.start.n - content.n)
		nats_report(r, line, subject, content);
	else if (nats_is_one_of(line, "-ERR"))
		decoded_add(r->out, "-ERR", "", line);
	else if (nats_is_one_of(line, "SUB") && !payload_begins(subject, "_INBOX."))
		shorten_copy(nats->subscription, sizeof nats->subscription, subject);
	else if (!r->out->text[0])
		shorten_copy(r->out->text, sizeof r->out->text, operation);
}

static void nats_end_packet(struct reading *r)
{
	struct nats *nats = r->state;
	if (nats->subscription[0])
		decoded_add(r->out, "SUB", "SUB", slice_of(nats->subscription));
	nats->subscription[0] = '\0';
}

const struct framing framing_nats = { .state_size = sizeof(struct nats),
	.recognizes = nats_recognizes, .measure = nats_measure, .take = nats_take, .end_packet = nats_end_packet,
	.lose = nats_end_packet };
