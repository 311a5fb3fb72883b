/* The spans of a run (spans.h) as one ExportTraceServiceRequest of the OpenTelemetry Protocol, in OTLP/JSON.
 *
 * That is the JSON mapping of protobuf, with 64-bit integers as strings. It differs in that IDs are hexadecimal instead
 * of base64, and enums are numbers. */
#include <sys/stat.h>

#include "base/text.h"
#include "spans.h"

extern const struct export_format export_otlp;

enum { STATUS_ERROR = 2, META_COLUMNS = 1000 };

struct otlp {
	struct export *x;
	struct buf *out;
	struct run_spans spans;
	uint64_t salt;     /* of the IDs, so that different runs have different ones */
	uint64_t epoch_ns; /* the Unix time at which the run starts */
};

/* --- values --- */

static unsigned long long id_of(const struct otlp *o, size_t span, uint64_t word)
{
	uint64_t id = rng_derive(o->salt, 3 * (uint64_t)span + word);
	return id ? id : 1;
}

static void add_ids(struct otlp *o, size_t span)
{
	size_t root = o->spans.at[span].root;
	buf_printf(o->out, "\"traceId\":\"%016llx%016llx\",\"spanId\":\"%016llx\"", id_of(o, root, 1), id_of(o, root, 2),
		id_of(o, span, 0));
}

static void add_time(struct otlp *o, const char *key, int64_t t_ns)
{
	buf_printf(o->out, "\"%s\":\"%llu\"", key, (unsigned long long)o->epoch_ns + (t_ns > 0 ? (uint64_t)t_ns : 0));
}

/* Before an element of a list. */
static void separate(struct buf *b)
{
	if (b->n == 0 || b->s[b->n - 1] != '[')
		buf_char(b, ',');
}

static void add_attribute(struct buf *b, const char *key, struct slice value)
{
	if (!value.n)
		return;
	separate(b);
	buf_printf(b, "{\"key\":\"%s\",\"value\":{\"stringValue\":", key);
	buf_json_string(b, value);
	buf_str(b, "}}");
}

static void add_lane(struct otlp *o, const char *key, int lane)
{
	if (lane >= 0)
		add_attribute(o->out, key, slice_of(lane_name(o->x->lanes, lane)));
}

static void add_meta(struct otlp *o, const char *key, const char *meta)
{
	struct buf value = BUF_EMPTY;
	text_add(&value, store_meta_get(o->x->run, meta), META_COLUMNS, false);
	add_attribute(o->out, key, buf_as_slice(&value));
	buf_done(&value);
}

/* --- spans --- */

static void add_notes(struct otlp *o, const struct span_note *note)
{
	buf_str(o->out, ",\"events\":[");
	for (; note; note = note->next) {
		buf_char(o->out, '{');
		add_time(o, "timeUnixNano", note->t_ns);
		buf_printf(o->out, ",\"name\":\"%s\",\"attributes\":[", event_kind_name(note->kind));
		add_lane(o, "dlab.node", note->lane);
		add_attribute(o->out, "dlab.text", note->text);
		buf_str(o->out, note->next ? "]}," : "]}");
		export_flush(o->x, 1 << 16);
	}
	buf_char(o->out, ']');
}

static void add_span_attributes(struct otlp *o, size_t i)
{
	const struct run_span *s = &o->spans.at[i];
	buf_str(o->out, ",\"attributes\":[");
	if (i == 0) {
		add_meta(o, "dlab.verdict", STORE_VERDICT);
		add_meta(o, "dlab.rule", STORE_RULE);
		add_meta(o, "dlab.expected", STORE_EXPECTED);
		add_meta(o, "dlab.seen", STORE_SEEN);
	} else {
		buf_printf(o->out, "{\"key\":\"dlab.seq\",\"value\":{\"intValue\":\"%lld\"}}", (long long)s->seq);
	}
	add_lane(o, "dlab.peer", s->peer);
	add_attribute(o->out, "dlab.body", s->body);
	if (s->byzantine)
		buf_str(o->out, ",{\"key\":\"dlab.byzantine\",\"value\":{\"boolValue\":true}}");
	buf_char(o->out, ']');
}

static void add_span(struct otlp *o, size_t i)
{
	const struct run_span *s = &o->spans.at[i];
	buf_char(o->out, '{');
	add_ids(o, i);
	if (s->parent)
		buf_printf(o->out, ",\"parentSpanId\":\"%016llx\"", id_of(o, s->parent, 0));
	buf_printf(o->out, ",\"kind\":%d,\"name\":", (int)s->kind);
	buf_json_string(o->out, s->name);
	buf_char(o->out, ',');
	add_time(o, "startTimeUnixNano", s->start_ns);
	buf_char(o->out, ',');
	add_time(o, "endTimeUnixNano", s->end_ns);
	add_span_attributes(o, i);
	if (s->notes)
		add_notes(o, s->notes);
	if (s->link) {
		buf_str(o->out, ",\"links\":[{");
		add_ids(o, s->link);
		buf_str(o->out, "}]");
	}
	if (s->error)
		buf_printf(o->out, ",\"status\":{\"code\":%d,\"message\":\"%s\"}", STATUS_ERROR, s->error);
	buf_char(o->out, '}');
}

/* Each node, service and client is a resource. dlab itself is the first, and always has the span of the run. */
static void add_resource(struct otlp *o, int lane)
{
	buf_str(o->out, lane < 0 ? "{" : ",{");
	buf_str(o->out, "\"resource\":{\"attributes\":[");
	add_attribute(o->out, "service.name", slice_of(lane < 0 ? "dlab" : lane_name(o->x->lanes, lane)));
	add_meta(o, "dlab.lab", STORE_LAB);
	add_meta(o, "dlab.test", STORE_TEST);
	add_meta(o, "dlab.fabric", STORE_FABRIC);
	add_meta(o, "dlab.seed", STORE_SEED);
	buf_str(o->out, "]},\"scopeSpans\":[{\"scope\":{\"name\":\"dlab\"},\"spans\":[");
	const char *comma = "";
	for (size_t i = 0; i < o->spans.n; i++) {
		if (!o->spans.at[i].selected || o->spans.at[i].lane != lane)
			continue;
		buf_str(o->out, comma);
		add_span(o, i);
		export_flush(o->x, 1 << 16);
		comma = ",";
	}
	buf_str(o->out, "]}]}");
}

/* A run has no calendar time, and viewers search by it. So the run ends when its file was last written. */
static uint64_t find_epoch_ns(const struct otlp *o)
{
	struct stat st;
	int64_t length_s = o->spans.at[0].end_ns / NS_PER_S + 1;
	bool known = o->x->ask->path && stat(o->x->ask->path, &st) == 0 && st.st_mtime > length_s;
	return (uint64_t)(known ? st.st_mtime - length_s : 1) * NS_PER_S;
}

static uint64_t find_salt(const struct otlp *o)
{
	static const char *const keys[] = { STORE_TRACE_HASH, STORE_LAB, STORE_TEST, STORE_SEED };
	uint64_t salt = o->epoch_ns;
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		struct slice value = store_meta_get(o->x->run, keys[i]);
		salt = value.n ? hash_bytes(salt, value.s, value.n) : salt;
	}
	return salt;
}

static void add_request(struct otlp *o)
{
	bool has_spans[LANES_MAX] = { false };
	for (size_t i = 0; i < o->spans.n; i++)
		if (o->spans.at[i].selected && o->spans.at[i].lane >= 0)
			has_spans[o->spans.at[i].lane] = true;
	o->epoch_ns = find_epoch_ns(o);
	o->salt = find_salt(o);
	buf_str(o->out, "{\"resourceSpans\":[");
	for (int lane = LANE_NONE; lane < LANES_MAX; lane++)
		if (lane < 0 || has_spans[lane])
			add_resource(o, lane);
	buf_str(o->out, "]}\n");
}

static int write_otlp(struct export *x, struct err *err)
{
	struct otlp o = { .x = x, .out = &x->out };
	int rc = run_spans_read(&o.spans, x, err);
	if (rc == 0)
		add_request(&o);
	run_spans_done(&o.spans);
	return rc;
}

const struct export_format export_otlp = {
	.name = "otlp",
	.what = "OpenTelemetry traces, in OTLP/JSON",
	.most = UINT64_MAX,
	.write = write_otlp,
};
