/* The model of etcd, and its contract with three real members. Without etcd on PATH, those cases are skipped. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "skip.h"

#include "base/base64.h"
#include "base/scratch.h"
#include "services/etcd_cluster.h"
#include "services/etcd_model.h"

enum { TIMEOUT_MS = 10000, SHORT_MS = 300, PATIENCE_S = 60 };

struct fixture {
	struct arena arena;
	char *folder;
	struct etcd_cluster *cluster;
	struct etcd_gateway *gateway;
};

/* ' stands for ", and <text> for the text as a base64 string. */
static json_t *parse(struct arena *a, const char *text)
{
	struct buf b = BUF_EMPTY;
	struct err e;
	for (const char *c = text; *c; c++) {
		size_t n = *c == '<' ? strcspn(c + 1, ">") : 0;
		if (*c == '<')
			buf_printf(&b, "\"%s\"", base64_encode(a, (struct slice){ c + 1, n }));
		else
			buf_add(&b, *c == '\'' ? "\"" : c, 1);
		c += *c == '<' ? n + 1 : 0;
	}
	json_t *request = json_read(buf_as_slice(&b), &e);
	assert_non_null(request);
	buf_done(&b);
	return request;
}

/* With sorted keys, and without what only a real cluster has. Frees the response. */
static const char *canonical(struct arena *a, json_t *response, bool with_message)
{
	json_object_del(json_get(response, "header"), "cluster_id");
	json_object_del(json_get(response, "header"), "member_id");
	json_object_del(json_get(response, "header"), "raft_term");
	if (!with_message)
		json_object_del(response, "message");
	char *dumped = json_dumps(response, JSON_SORT_KEYS | JSON_COMPACT);
	const char *text = arena_printf(a, "%s", dumped);
	free(dumped);
	json_decref(response);
	return text;
}

static json_t *ask_model(struct arena *a, struct etcd_model *m, int64_t ms, const char *path, const char *text)
{
	json_t *request = parse(a, text), *response = etcd_model_call(m, ms * NS_PER_MS, path, request);
	json_decref(request);
	return response;
}

static json_t *ask_member(struct fixture *f, int member, int64_t timeout_ms, const char *path, const char *text)
{
	json_t *request = parse(&f->arena, text), *response;
	void *tag;
	etcd_gateway_send(f->gateway, etcd_cluster_client_port(f->cluster, member), path, request, timeout_ms, f);
	while (!(response = etcd_gateway_next(f->gateway, &tag)))
		usleep(2000);
	assert_ptr_equal(tag, f);
	json_decref(request);
	return response;
}

/* Repeats a linearizable read until it succeeds, and has the text or lacks it. */
static void await_range(struct fixture *f, int member, const char *range, const char *text, bool present)
{
	for (int64_t deadline_ns = clock_ns() + PATIENCE_S * NS_PER_S; clock_ns() < deadline_ns; usleep(50000)) {
		const char *seen = canonical(&f->arena, ask_member(f, member, SHORT_MS, "kv/range", range), true);
		if (strstr(seen, "\"header\"") && (strstr(seen, text) != NULL) == present)
			return;
	}
	fail_msg("m%d never answered %s as expected", member + 1, range);
}

static int set_up(void **state)
{
	struct fixture *f = *state = xcalloc(1, sizeof *f);
	struct err e = { "" };
	arena_init(&f->arena);
	if (!etcd_is_installed())
		return 0;
	f->folder = arena_printf(&f->arena, "%s/dlab-test-etcd-XXXXXX", scratch_folder());
	f->cluster = mkdtemp(f->folder) ? etcd_cluster_open(f->folder, NULL, NULL, &e) : NULL;
	f->gateway = f->cluster ? etcd_gateway_open(&e) : NULL;
	fputs(e.text, stderr);
	return f->gateway ? 0 : -1;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;
	etcd_gateway_close(f->gateway);
	etcd_cluster_close(f->cluster);
	if (f->folder)
		folder_remove(f->folder);
	arena_done(&f->arena);
	free(f);
	return 0;
}

static struct fixture *real_members(void **state)
{
	struct fixture *f = *state;
	if (!f->cluster)
		SKIP_BECAUSE("etcd is not installed");
	for (int member = 0; member < ETCD_MEMBERS; member++)
		await_range(f, member, "{'key':<a>}", "revision", true);
	return f;
}

static void base64_follows_the_rfc(void **state)
{
	static const char *const encoded[] = { "", "Zg==", "Zm8=", "Zm9v", "Zm9vYg==", "Zm9vYmE=", "Zm9vYmFy" };
	static const char *const invalid[] = { "Zg", "Zg=", "Z===", "====", "Zg=a", "Zm9!" };
	struct fixture *f = *state;
	struct slice bytes;
	for (size_t n = 0; n < ARRAY_LEN(encoded); n++) {
		assert_string_equal(base64_encode(&f->arena, (struct slice){ "foobar", n }), encoded[n]);
		assert_true(base64_decode(&f->arena, slice_of(encoded[n]), &bytes));
		assert_true(slice_eq(bytes, (struct slice){ "foobar", n }));
	}
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++)
		assert_false(base64_decode(&f->arena, slice_of(invalid[i]), &bytes));
}

static void a_lease_expires_one_ttl_after_its_renewal(void **state)
{
	struct arena *a = &((struct fixture *)*state)->arena;
	struct etcd_model *m = etcd_model_new(a);
	json_decref(ask_model(a, m, 0, "lease/grant", "{'ID':7,'TTL':2}"));
	json_decref(ask_model(a, m, 0, "kv/put", "{'key':<a>,'lease':7}"));
	json_decref(ask_model(a, m, 1500, "lease/keepalive", "{'ID':7}"));
	assert_int_equal(etcd_model_expire(m, 3499 * NS_PER_MS), 3500 * NS_PER_MS);
	assert_string_equal(canonical(a, ask_model(a, m, 3500, "lease/keepalive", "{'ID':7}"), true),
		"{\"ID\":\"7\",\"header\":{\"revision\":\"3\"}}");
	assert_null(strstr(canonical(a, ask_model(a, m, 3500, "kv/range", "{'key':<a>}"), true), "kvs"));
}

static void the_model_refuses_what_it_lacks(void **state)
{
	struct arena *a = &((struct fixture *)*state)->arena;
	struct etcd_model *m = etcd_model_new(a);
	const char *nested = "{'success':[{'request_put':{'key':<a>}},{'request_txn':{}}]}";
	assert_string_equal(canonical(a, ask_model(a, m, 0, "kv/txn", nested), false), "{\"code\":12}");
	assert_int_equal(etcd_model_revision(m), 1);
	assert_false(etcd_model_serves("auth/enable"));
}

/* Also without etcd. etcd 3.4 accepts the last two, and ignores all but one field of the oneof. */
static void an_invalid_transaction_changes_nothing(void **state)
{
#define PUT "'success':[{'request_put':{'key':<a>}}]"
	static const char *const requests[] = {
		"{" PUT ",'failure':[{'request_put':{}}]}",
		"{" PUT ",'failure':[{}]}",
		"{" PUT ",'failure':[{'request_range':{'key':'a!'}}]}",
		"{" PUT ",'failure':[{'request_txn':{'success':[{'request_delete_range':{}}]}}]}",
		"{" PUT ",'compare':[{'key':<a>,'target':'VERSION','version':0,'value':<1>}]}",
		"{'success':[{'request_put':{'key':<a>},'request_range':{'key':<a>}}]}",
	};
	struct arena *a = &((struct fixture *)*state)->arena;
	struct etcd_model *m = etcd_model_new(a);
	for (size_t i = 0; i < ARRAY_LEN(requests); i++)
		assert_string_equal(canonical(a, ask_model(a, m, 0, "kv/txn", requests[i]), false), "{\"code\":3}");
	assert_int_equal(etcd_model_revision(m), 1);
	json_decref(ask_model(a, m, 0, "kv/txn", "{" PUT ",'compare':[{'key':<a>,'version':0,'value':null}]}"));
	assert_int_equal(etcd_model_revision(m), 2);
#undef PUT
}

static void a_watch_cannot_start_at_a_negative_revision(void **state)
{
	struct arena *a = &((struct fixture *)*state)->arena;
	json_t *response = ask_model(a, etcd_model_new(a), 0, "watch",
		"{'create_request':{'key':<a>,'start_revision':-1}}");
	assert_non_null(strstr(canonical(a, response, true), "has been compacted\",\"canceled\":true"));
}

#define ALL "'key':<a>,'range_end':<z>"
#define IF(comparison) "{'compare':[" comparison "],'failure':[{'request_range':{'key':<a>}}]}"

static const struct {
	const char *path, *request;
	bool own_wording; /* of an error */
} contract[] = {
	{ "kv/range", "{'key':<a>}", false },
	{ "kv/put", "{'key':<a>,'value':<1>}", false },
	{ "kv/put", "{'key':<a>,'value':<22>,'prev_kv':true,'unknown':1}", false },
	{ "kv/put", "{'value':<1>}", false },
	{ "kv/put", "{'key':'a!'}", true },
	{ "kv/put", "{'key':<a>,'lease':'x'}", true },
	{ "kv/put", "{'key':<b>,'lease':7}", false },
	{ "lease/grant", "{'ID':7,'TTL':600}", false },
	{ "lease/grant", "{'ID':'7','TTL':'600'}", false },
	{ "lease/grant", "{'ID':8,'TTL':9000000001}", false },
	{ "kv/put", "{'key':<c>,'value':<333>,'lease':'7'}", false },
	{ "kv/put", "{'key':<b>,'lease':7}", false },
	{ "kv/put", "{'key':<d>,'lease':7}", false },
	{ "kv/put", "{'key':<d>,'value':<0>}", false },
	{ "lease/keepalive", "{'ID':7}", false },
	{ "lease/keepalive", "{'ID':9}", false },
	{ "lease/grant", "{'ID':9223372036854775807,'TTL':600}", false },
	{ "lease/keepalive", "{'ID':'9223372036854775807'}", false },
	{ "lease/timetolive", "{'ID':9}", false },
	{ "kv/range", "{" ALL "}", false },
	{ "kv/range", "{'key':<b>,'rangeEnd':'AA==','keysOnly':true}", false },
	{ "kv/range", "{" ALL ",'count_only':true}", false },
	{ "kv/range", "{" ALL ",'limit':2,'sort_target':'CREATE','sort_order':'DESCEND'}", false },
	{ "kv/range", "{" ALL ",'sort_target':4}", false },
	{ "kv/range", "{" ALL ",'max_create_revision':4,'min_mod_revision':4}", false },
	{ "kv/range", "{" ALL ",'revision':2}", false },
	{ "kv/range", "{" ALL ",'revision':99}", false },
	{ "kv/txn", IF("{'key':<a>,'target':'VALUE','value':<22>}"), false },
	{ "kv/txn", IF("{'key':<x>,'target':'VALUE','result':'NOT_EQUAL','value':<22>}"), false },
	{ "kv/txn", IF("{'key':<x>,'target':'LEASE','result':'NOT_EQUAL','lease':7}"), false },
	{ "kv/txn", IF("{'key':<b>,'target':'LEASE','result':'NOT_EQUAL','lease':7}"), false },
	{ "kv/txn", IF("{'key':<a>,'target':'MOD','result':'LESS','mod_revision':3}"), false },
	{ "kv/txn", IF("{'key':<a>,'result':'GREATER','version':1},{'key':<a>,'target':1,'createRevision':2}"), false },
	{ "kv/txn",
		"{'compare':[{'key':<e>,'target':'CREATE','create_revision':0}],'success':[{'request_range':{'key':<e>}},"
		"{'request_put':{'key':<e>}},{'request_range':{'key':<e>}},"
		"{'request_delete_range':{'key':<a>,'prev_kv':true}}]}",
		false },
	{ "kv/txn", "{'success':[{'request_put':{'key':<f>}},{'request_put':{'key':<f>}}]}", false },
	{ "kv/txn", "{'success':[{'request_put':{'key':<f>}},{'request_put':{'key':<g>,'lease':9}}]}", false },
	{ "kv/txn", "{'failure':[{'request_put':{}}]}", false },
	{ "kv/txn", "{'failure':[{'request_put':null}]}", false },
	{ "kv/txn", "{'failure':[{'request_put':'x'}]}", true },
	{ "kv/txn", "{'failure':[{'request_txn':{'compare':[{}]}}]}", false },
	{ "kv/txn", "{'failure':[{'request_txn':{}},{'request_put':{'key':<a>,'ignore_value':true}}]}", false },
	{ "kv/txn", "{'failure':[{'request_put':{'key':<a>,'lease':9}},{'request_range':{'key':<a>,'revision':99}}]}",
		false },
	{ "kv/txn", "{'success':[{'request_range':{'key':<a>,'revision':99}},{'request_put':{'key':<a>,'lease':9}}]}",
		false },
	{ "kv/txn", "{'success':[{'request_put':{'key':<f>}},{'request_put':{'key':<f>}}],'failure':[{}]}", false },
	{ "kv/txn", "{'failure':[{'request_delete_range':{" ALL "}},{'request_put':{'key':<b>}}]}", false },
	{ "kv/txn", "{'failure':[{'request_delete_range':{'key':<a>,'range_end':'AA=='}},{'request_put':{'key':<b>}}]}",
		false },
	{ "kv/txn", IF("{'key':<b>,'range_end':''}"), false },
	{ "kv/txn", IF("{'key':<b>,'range_end':7}"), true },
	{ "kv/put", "{'key':<a>,'ignore_value':true,'value':<1>}", false },
	{ "kv/put", "{'key':<a>,'ignore_lease':true,'lease':7}", false },
	{ "kv/put", "{'key':<a>,'ignore_lease':1}", true },
	{ "kv/put", "{'key':<a>,'lease':'+7'}", true },
	{ "kv/put", "{'key':<a>,'lease':'07'}", true },
	{ "kv/range", "{'key':<a>,'serializable':'true'}", true },
	{ "kv/compaction", "{'revision':2,'physical':1}", true },
	{ "lease/grant", "{'ID':7,'TTL':9000000001}", false },
	{ "kv/deleterange", "{'key':<x>}", false },
	{ "lease/revoke", "{'ID':7}", false },
	{ "lease/revoke", "{'ID':7}", false },
	{ "kv/deleterange", "{'key':<d>,'range_end':<f>}", false },
	{ "kv/put", "{'key':<a>}", false },
	{ "watch", "{'create_request':{" ALL ",'start_revision':3,'prev_kv':true}}", false },
	{ "watch", "{'create_request':{'key':<z>,'range_end':<a>}}", false },
	{ "kv/compaction", "{'revision':5}", false },
	{ "kv/compaction", "{'revision':5}", false },
	{ "kv/compaction", "{'revision':99}", false },
	{ "kv/range", "{" ALL ",'revision':4}", false },
	{ "watch", "{'create_request':{" ALL ",'start_revision':4}}", false },
	{ "watch", "{'create_request':{'key':<b>,'start_revision':5,'filters':[]}}", false },
	{ "watch", "{'create_request':{" ALL "}}", false },
};

static void the_model_answers_as_real_members_do(void **state)
{
	struct fixture *f = real_members(state);
	struct arena *a = &f->arena;
	struct etcd_model *m = etcd_model_new(a);
	int differences = 0;
	for (size_t i = 0; i < ARRAY_LEN(contract); i++) {
		const char *path = contract[i].path, *request = contract[i].request;
		const char *model = canonical(a, ask_model(a, m, 0, path, request), !contract[i].own_wording);
		int64_t timeout_ms = i + 1 < ARRAY_LEN(contract) ? TIMEOUT_MS : 1000; /* the last watch has no event */
		const char *real = canonical(a, ask_member(f, 0, timeout_ms, path, request), !contract[i].own_wording);
		if (strcmp(model, real) != 0) {
			print_error("%s %s\n  model: %s\n  real:  %s\n", path, request, model, real);
			differences++;
		}
	}
	assert_int_equal(differences, 0);
}

static void an_isolated_member_has_no_quorum_and_catches_up(void **state)
{
	struct fixture *f = real_members(state);
	struct err e;
	etcd_cluster_isolate(f->cluster, 0);
	await_range(f, 1, "{'key':<p>}", "kvs", false);
	assert_null(strstr(canonical(&f->arena, ask_member(f, 1, TIMEOUT_MS, "kv/put", "{'key':<p>}"), true), "code"));
	await_range(f, 2, "{'key':<p>}", "kvs", true);
	assert_string_equal(canonical(&f->arena, ask_member(f, 0, SHORT_MS, "kv/range", "{'key':<p>}"), false),
		"{\"code\":14}");
	await_range(f, 0, "{'key':<p>,'serializable':true}", "kvs", false);
	etcd_cluster_isolate(f->cluster, ETCD_NO_MEMBER);
	await_range(f, 0, "{'key':<p>}", "kvs", true);
	assert_int_equal(etcd_cluster_check(f->cluster, &e), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(base64_follows_the_rfc),
		cmocka_unit_test(a_lease_expires_one_ttl_after_its_renewal),
		cmocka_unit_test(the_model_refuses_what_it_lacks),
		cmocka_unit_test(an_invalid_transaction_changes_nothing),
		cmocka_unit_test(a_watch_cannot_start_at_a_negative_revision),
		cmocka_unit_test(the_model_answers_as_real_members_do),
		cmocka_unit_test(an_isolated_member_has_no_quorum_and_catches_up),
	};
	return cmocka_run_group_tests(tests, set_up, tear_down);
}
