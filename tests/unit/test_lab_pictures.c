/* The labs' pictures: what each derives from a few events, and that no malformed body breaks one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include "judge/lab/run_picture.h"
#include "trace/exchanges.h"
#include "trace/observer.h"

/* A script has a line for each event: "KIND SRC DST BODY", with ' for ". An arrival belongs to the last send. */
#define OP(node, request, reply) \
	"call c1 " node " {'msg_id':1,'type':" request "}\nreply " node " c1 {'in_reply_to':1,'type':" reply "}\n"
#define MESSAGE(from, to, body) "send " from " " to " {'type':" body "}\nrecv " from " " to "\n"
#define RPC(from, to, request, reply) \
	MESSAGE(from, to, request ",'msg_id':2") MESSAGE(to, from, reply ",'in_reply_to':2")
#define APPEND(to, command, success) \
	RPC("n1", to, "'append_entries','prev_log_index':0,'entries':[{'term':2,'command':" command "}]", \
		"'append_entries_ok','success':" success)
#define DEFINE(rdd, op, parents) OP("n1", "'define','rdd':" #rdd ",'op':'" op "','parents':[" parents "]", \
	  "'define_ok'")
#define PUT(key, value) OP("n1", "'put','key':" #key ",'value':'" value "'", "'put_ok'")
#define FLUSH OP("n1", "'flush'", "'flush_ok'")
#define RECEIVE OP("n1", "'receive','name':'q','consumer':'w'", "'receive_ok','id':1,'msg':7")
#define TRACED OP("n1", "'work','job':'a'", "'work_ok','trace_id':'abcdef'") \
	RPC("n1", "n2", "'work','job':'b','traceparent':'00-abcdef78901234567890123456789012-1234567890123456-01'", \
	  "'work_ok'")
#define TRANSACTIONS OP("n1", "'txn','txn':[['r',3,null],['append',4,1]]", \
	  "'txn_ok','txn':[['r',3,[6,7]],['append',4,1]]") \
	OP("n2", "'txn','txn':[['append',4,2]]", "'error','code':30")

static const struct { const char *lab, *script, *cells; } cases[] = {
	{ "echo", OP("n1", "'echo','echo':1", "'echo_ok','echo':'1'"), "c1 to n1 #1: request=1 reply=\"1\";" },
	{ "sockets", "sock n1 n1 c1 sent 2 bytes\nsock n1 n1 c1 sent 3 bytes\nsock n1 n1 c1 received 1 byte\n",
	  "c1: server=n1 total sent=5 bytes last sent=3 bytes last received=1 byte;" },
	{ "exactly-once", OP("n2", "'add','delta':5", "'add_ok'") MESSAGE("n2", "n1", "'a','id':'x','delta':5")
	  MESSAGE("n2", "n1", "'a','id':'x','delta':5") OP("n1", "'read'", "'read_ok','value':5"),
	  "read at n1: at least (acknowledged)=5 counter returned=5 at most (requested)=5;"
	  "add(5): first copy=id x latest copy=id x copies=2 duplicates=ignored;" },
	{ "exactly-once", OP("n2", "'add','delta':5", "'add_ok'") OP("n2", "'add','delta':2", "'error','code':0")
	  OP("n1", "'read'", "'read_ok','value':10"),
	  "read at n1: at least (acknowledged)=5 counter returned=10 at most (requested)=7;" },
	{ "cap", OP("n1", "'cp_write','value':4", "'error','code':11") OP("n2", "'ap_read'", "'ap_read_ok','value':3"),
	  "cp_write: n1=unavailable at 0.00 s;ap_read: n2=3 at 0.00 s;" },
	{ "cap", OP("n1", "'ap_write','value':3", "'ap_write_ok'") OP("n1", "'ap_write','value':4", "'ap_write_ok'")
	  OP("n1", "'ap_read'", "'ap_read_ok','value':4") OP("n2", "'ap_read'", "'ap_read_ok','value':3"),
	  "ap_write: n1=4 at 0.00 s;ap_read: n1=4 at 0.00 s n2=stale 3 at 0.00 s;" },
	{ "unique-ids", OP("n2", "'generate'", "'generate_ok','id':'a'") "kill n2 n2\nstart n2 n2\n"
	  OP("n2", "'generate'", "'generate_ok','id':[1, 2]"), "1 before: n2=a;latest: n2=[1,2];" },
	{ "lamport", MESSAGE("n1", "n2", "'note','time':7") OP("n3", "'lock'", "'lock_ok','asked':2"),
	  "highest received: n2=t=7;reported next: n2=not reported yet;last reported: n1=t=7;"
	  "lock: n3=holds the lock, asked at t=2;" },
	{ "lamport", OP("n2", "'event'", "'event_ok','time':1") MESSAGE("n1", "n2", "'note','time':7")
	  MESSAGE("n3", "n2", "'note','time':4") OP("n2", "'event'", "'event_ok','time':10"),
	  "reported before: n2=t=1;highest received: n2=t=7;reported next: n2=t=10: jumps past 7;"
	  "last reported: n1=t=7 n2=t=10 n3=t=4;" },
	{ "vector", MESSAGE("n2", "n1", "'note','time':{'n2':3,'n3':1}")
	  OP("n1", "'event'", "'event_ok','time':{'n1':2,'n2':3}"),
	  "highest received: n1=[0,3,1,0];reported next: n1=[2,3,0,0]: entry n3 is 0 < 1;"
	  "last reported: n1=[2,3,0,0] n2=[0,3,1,0];" },
	{ "broadcast", OP("n1", "'broadcast','message':7", "'broadcast_ok'") MESSAGE("n1", "n2", "'tell','all':[5,7]")
	  MESSAGE("n1", "n3", "'tell','all':[-7,17,70],'msg_id':7"), "7: n1=new n2=arrived;" },
	{ "broadcast", OP("n1", "'broadcast','message':7", "'broadcast_ok'") OP("n2", "'read'", "'read_ok','messages':[7]")
	  OP("n3", "'read'", "'read_ok','messages':[]") OP("n4", "'read'", "'read_ok'"), "7: n1=new n2=has n3=lacks;" },
	{ "broadcast", OP("n1", "'read'", "'read_ok','messages':[7]") OP("n2", "'read'", "'read_ok','messages':[7]")
	  "kill n1 n1\nstart n1 n1\n", "7: n2=has;" },
	{ "shard", MESSAGE("n1", "n3", "'put','key':'a'") OP("n1", "'join','node':'n4'", "'join_ok'")
	  OP("n4", "'keys'", "'keys_ok','keys':['b','c']"),
	  "keys: n4=2;b: n4=has;c: n4=has;" },
	{ "replication", OP("n1", "'write','key':0,'value':5", "'write_ok'") OP("n2", "'read','key':0",
		"'read_ok','value':4")
	  OP("n3", "'write','key':0,'value':6", "'error','code':11"),
	  "write(0, 5): n1=first leader: ok;write(0, 6): n3=requested;0: n1=wrote 5 n2=read 4;" },
	{ "replication", "call c1 n1 {'type':'write','key':0,'value':5}\n" MESSAGE("n1", "n2", "'copy','log':[[0,5]]")
	  "send n1 n3 {'key':0,'value':5}\n" MESSAGE("n1", "n4", "'copy','length':5,'log':[[1,5]]"),
	  "write(0, 5): n1=requested n2=copy from n1 n3=sent, no arrival;" },
	{ "shard", OP("n1", "'keys'", "'keys_ok','keys':['a','b']") OP("n1", "'join','node':'n4'", "'join_ok'")
	  OP("n4", "'keys'", "'keys_ok','keys':['a','b']") OP("n1", "'keys'", "'keys_ok','keys':['b']"),
	  "keys: n1=1 n4=2;"
	  "a: n1=- n4=new owner before=n1;b: n1=duplicate n4=duplicate owner before=n1;" },
	{ "quorum", "start n1 n1 started; config: {'r':2,'w':3}\ncall c1 n1 {'type':'get','key':'k'}\n"
	  RPC("n1", "n2", "'ask'", "'ask_ok'"), "get(k): n1=coordinator n2=answered quorum=R = 2;" },
	{ "raft-kv", APPEND("n2", "'x'", "true") APPEND("n3", "'x'", "true")
	  MESSAGE("n1", "n2", "'append_entries','prev_log_index':1,'leader_commit':1,'msg_id':3")
	  MESSAGE("n2", "n1", "'append_entries_ok','success':true,'in_reply_to':3"),
	  "1: n1=t2 x n2=t2 x n3=(t2 x);" },
	{ "quorum", OP("n2", "'replica','key':'k'", "'replica_ok','values':[1,2]"), "k: n2=stores [1,2];" },
	{ "raft", "state n1 n1 {'type':'state','role':'leader','term':2,'vote':'n1'}\n" APPEND("n2", "'x'", "true")
	  APPEND("n3", "'x'", "false") "apply n1 n1 {'type':'apply','index':1,'term':2,'command':'x'}\n",
	  "1: n1=t2 x n2=(t2 x);2: n1=leader;" },
	{ "raft", "state n1 n1 {'type':'state','term':2,'vote':'n3'}\nstate n1 n1 {'type':'state','term':2,'vote':'n2'}\n",
	  "2: n1=voted n3, then n2;" },
	{ "raft-kv", APPEND("n2", "{'type':'read','key':3}", "true") OP("n1", "'cas','key':3,'from':1,'to':2", "'cas_ok'"),
	  "1: n1=(t2 read(3)) n2=(t2 read(3));3: n1=wrote 2;" },
	{ "swim", OP("n1", "'members'", "'members_ok','alive':['n1','n2','n3'],'suspected':['n3']"),
	  "n1: n1=alive;n2: n1=alive;n3: n1=suspect;n4: n1=dead;" },
	{ "two-phase-commit", OP("n1", "'transfer','from':0,'to':4,'amount':9", "'error','code':22")
	  OP("n1", "'read'", "'read_ok','balances':[1]"),
	  "9 from 0 to 4: participants=n2, n3 decision=aborted: no funds;0 on n2: latest read=1;" },
	{ "mapreduce", "call c1 n1 {'type':'count','pages':2}\n" RPC("n2", "lin-kv", "'read','key':'page-0'", "'read_ok'")
	  MESSAGE("n3", "lin-kv", "'read','key':'page-1'"), "0: n2=read;1: n3=began;" },
	{ "crdt", OP("n1", "'remove','element':3", "'remove_ok'") OP("n2", "'read'", "'read_ok','value':[3]"),
	  "3: n1=removed n2=has;last returned: n2={3};" },
	{ "crdt", OP("n1", "'add','element':1", "'add_ok'") OP("n2", "'add','element':2", "'add_ok'")
	  OP("n2", "'read'", "'read_ok','value':[2]") OP("n2", "'read'", "'read_ok','value':[3,1,2]")
	  OP("n2", "'read'", "'read_ok','value':[1,2,3]"),
	  "1: n1=added n2=merged;2: n2=added;3: n2=has;before: n2={2};last returned: n2={1..3};" },
	{ "pbft", MESSAGE("n2", "n1", "'commit','view':0,'number':6,'digest':'abcdef'")
	  MESSAGE("n2", "n1", "'prepare','view':1,'number':6,'digest':'null'")
	  OP("n3", "'add','amount':2", "'add_ok','number':6,'sum':9"),
	  "6, view 0: n2=commit abcd commit quorum=1 sent, 3 needed;6, view 1: n2=prepare null;6: n3=add(2) = 9;" },
	{ "kafka", OP("n1", "'send','key':'k','msg':7", "'send_ok','offset':0")
	  OP("n2", "'poll'", "'poll_ok','msgs':{'k':[[0,8],[1,9]]}")
	  RPC("n1", "lin-kv", "'cas','key':'partition','to':{'epoch':3,'leader':'n1','isr':['n1','n2']}", "'cas_ok'"),
	  "0: key k=(7) and 8;1: key k=9;high watermark: key k=past 1;epoch 3: n1=leader n2=in sync n3=out n4=out;" },
	{ "kafka", "call c1 n1 {'type':'send','key':'k','msg':700001}\n" MESSAGE("n1", "n2", "'copy','all':[700001]")
	  MESSAGE("n1", "n3", "'copy','all':[-700001,7000012]")
	  OP("n1", "'commit_offsets','offsets':{'k':4}", "'commit_offsets_ok'")
	  OP("n1", "'commit_offsets','offsets':{'k':2}", "'commit_offsets_ok'"),
	  "committed: key k=at least 4;700001: n1=from client n2=from n1 send=no reply yet;" },
	{ "kademlia", OP("n1", "'join','id':1", "'join_ok'") OP("n2", "'join','id':6", "'join_ok'")
	  "call c1 n1 {'type':'lookup','target':7,'msg_id':5}\n"
	  RPC("n1", "n2", "'find_node','target':7", "'find_node_ok','contacts':{'n3':2}")
	  "reply n1 c1 {'type':'lookup_ok','nodes':['n2'],'in_reply_to':5}\n",
	  "n2: ID=6 ID XOR target=1 asked=hop 1 result=no. 1;n1: ID=1 ID XOR target=6 learned from=origin;" },
	{ "dag", DEFINE(1, "read", "") DEFINE(2, "reduce", "1") DEFINE(3, "join", "2,1")
	  "call c1 n1 {'type':'collect','rdd':3}\n" MESSAGE("n2", "lin-kv", "'read','key':'page-1'"),
	  "1: stage 1=RDD 1: read input stage 2, result=RDD 2: reduce of shuffled 1 executors=n2 read 1 page;"
	  "2: stage 2, result=RDD 3: join of 2, shuffled 1;" },
	{ "stream", OP("n2", "'event','time':27", "'event_ok','late':false") OP("n2", "'event','time':12",
	  "'event_ok','late':true")
	  OP("n1", "'results'", "'results_ok','open':[[20,1,5]],'pending':[[10,1,2]]"),
	  "10 to 20: n2 events=0 events, 1 late n1 last said=fired;"
	  "20 to 30: n2 events=1 event n2 watermark=at 22 n1 last said=open;" },
	{ "lsm", PUT(1, "a") PUT(2, "b") FLUSH OP("n1", "'delete','key':1", "'delete_ok'") FLUSH PUT(2, "c"),
	  "1: SSTable 1, newest=tombstone SSTable 2=\"a\";2: log and memtable=\"c\" SSTable 2=\"b\";" },
	{ "lsm", PUT(1, "a") PUT(5, "b") FLUSH OP("n1", "'delete','key':1", "'delete_ok'") PUT(5, "c") FLUSH
	  OP("n1", "'split','key':3", "'split_ok'") OP("n1", "'compact','key':0,'count':2", "'compact_ok'"),
	  "5: SSTable 1, newest=\"c\" SSTable 2=\"b\";" },
	{ "queue", OP("n1", "'subscribe','name':'q','subject':'a.*','options':{'ack_ms':9}", "'subscribe_ok'")
	  OP("n1", "'publish','subject':'a.b','msg':7", "'publish_ok'") OP("n1", "'publish','subject':'a.b.c','msg':8",
	  "'publish_ok'")
	  OP("n1", "'publish','subject':'a.c','msg':9", "'publish_ok'") RECEIVE RECEIVE OP("n1",
	  "'ack','name':'q','id':1", "'ack_ok'"),
	  "subject: q=a.*;published: q=2;delivered: q=1;redelivered: q=1;acknowledged: q=1;"
	  "7: q=acked, delivery 2;9: q=published;" },
	{ "scheduler", OP("n1", "'submit','name':'j','queue':'q','memory':2", "'submit_ok'")
	  OP("n1", "'heartbeat','name':'m1','memory':6,'running':{'j':2}", "'heartbeat_ok','kill':['j'],'launch':['j']"),
	  "memory used: m1=4 of 6, 1 killed;task 1: m1=q/j;task 2: m1=+ q/j;" },
	{ "codec", OP("n1", "'proto_encode','id':150", "'proto_encode_ok','hex':'089601'"),
	  "id: Protobuf tag=08 means=field 1, type 0 payload=96 01 value=150;" },
	{ "codec", OP("n1", "'avro_decode','hex':'020261'", "'avro_decode_ok','id':1,'name':'a'"),
	  "id: schema's type=ZigZag long Avro bytes, no tag=02 value=1;"
	  "name: schema's type=string Avro bytes, no tag=02 61 value=a;" },
	{ "codec", OP("n1", "'varint_encode','value':150", "'varint_encode_ok','hex':'9601'"),
	  "byte 1: varint=96 top bit=1: more 7 bits, low first=0010110 the bits as a number=150 value=150;"
	  "byte 2: varint=01 top bit=0: last 7 bits, low first=0000001;" },
	{ "resilience", "call c1 n1 {'type':'call','id':4,'msg_id':1}\n" RPC("n1", "n2", "'work','id':4",
		"'error','code':11")
	  RPC("n1", "n2", "'work','id':4", "'work_ok'") "reply n1 c1 {'type':'call_ok','in_reply_to':1}\n",
	  "4: n1=client: ok n2=failed, served;" },
	{ "reconcile", OP("n1", "'create'",
	  "'create_ok','object':{'name':'w','kind':'deployment','spec':{'replicas':2,'image':'v1'}}")
	  RPC("n2", "n1", "'create'", "'create_ok','object':{'name':'p','kind':'pod','spec':{'owner':'w','image':'v1'}}"),
	  "desired: w=2 pods of v1;actual: w=1 pod, 0 ready;object 1: w=v1 starting;" },
	{ "generals", MESSAGE("n1", "n2", "'order','id':1,'order':'attack','path':['n1']")
	  MESSAGE("n3", "n2", "'order','id':1,'order':'retreat','path':['n1','n3']")
	  OP("n2", "'agree','id':1,'commander':'n1'", "'agree_ok','order':'retreat'"),
	  "n1 orders: n2=attack;n3 relays: n2=retreat;decision: n2=retreat;" },
	{ "topologies", OP("n1", "'broadcast','overlay':'ring','value':5", "'broadcast_ok'")
	  MESSAGE("n1", "n2", "'packet','value':5") MESSAGE("n2", "n3", "'packet','value':5"),
	  "origin: n1=ring broadcast;hop 1: n2=from n1;hop 2: n3=from n2;" },
	{ "election", MESSAGE("n4", "n1", "'coordinator'") OP("n1", "'leader'", "'leader_ok','leader':'n4'"),
	  "leader: n1=n4;" },
	{ "clock-sync", OP("n2", "'bounds'", "'bounds_ok','earliest':1700000001000,'latest':1700000001080")
	  OP("n2", "'tick'", "'tick_ok','physical':1700000002500,'logical':3"),
	  "earliest: n2=1.000 s;latest: n2=1.080 s;uncertainty: n2=80 ms wide;tick at n2: new timestamp=2.500 s, 3;" },
	{ "cache", RPC("n1", "n3", "'lookup','key':2", "'miss'") RPC("n1", "lin-kv", "'read','key':2",
		"'read_ok','value':5")
	  OP("n1", "'get','key':2", "'get_ok','value':5"), "2: n1=returned 5 n3=miss store=read 5;" },
	{ "tendermint", "call c1 n4 {'type':'proposal','height':1,'round':0,'value':'x','by':'n1'}\n"
	  MESSAGE("n4", "n2", "'prevote','height':1,'round':0,'value':'x','by':'n4'")
	  MESSAGE("n4", "n2", "'prevote','height':1,'round':0,'value':'y','by':'n3'"),
	  "1/0 proposal: n1=x;1/0 prevote: n4=x;" },
	{ "hotstuff", MESSAGE("n2", "n1", "'proposal','view':2,'value':'x','qc':{'view':1},'by':'n2'")
	  MESSAGE("n1", "n3", "'vote','view':2,'value':'x','by':'n1'"),
		"2: n1=votes x n2=proposes x extends=QC of view 1;" },
	{ "spanner", RPC("n1", "n2", "'prewrite','key':9,'start_ts':3", "'prewrite_ok','granted':true")
	  RPC("n1", "n3", "'prewrite','key':8,'start_ts':3", "'prewrite_ok','granted':true")
	  RPC("n4", "n2", "'commit','key':9,'start_ts':3,'commit_ts':6", "'commit_ok','committed':true"),
	  "3: 2 prewrite=locks 9@n2 8@n3 3 commit=at 6: 9@n2;" },
	{ "etcd", RPC("n1", "lin-kv", "'lease/keepalive'", "'lease/keepalive_ok','TTL':'2'")
	  RPC("n2", "lin-kv", "'lease/keepalive'", "'lease/keepalive_ok'") OP("n1", "'leader'", "'leader_ok','token':7"),
	  "lease: n1=renewed at 0.0 s n2=expired;election: n1=leader, token 7;" },
	{ "snapshot", "send n1 n2 {'type':'marker','id':1}\n" MESSAGE("n3", "n1", "'deposit','amount':5")
	  MESSAGE("n3", "n1", "'marker','id':1") MESSAGE("n3", "n1", "'deposit','amount':9"),
	  "own state: n1=recorded for 1 n3=recorded for 1;channel from n1: n3=recording 0;"
	  "channel from n2: n1=recording 0 n3=recording 0;channel from n3: n1=marker; held 5;"
	  "channel from n4: n1=recording 0 n3=recording 0;" },
	{ "tracing", TRACED, "" },
	{ "txn", TRANSACTIONS, "" },
	{ "a lab without a description", OP("n2", "'pop','queue':'q'", "'pop_ok','job':4")
	  "state n1 n1 {'type':'state','role':'idle'}\n", "state: n1=idle;reply: n2=pop(q): 4;" },
};

static struct lanes lanes;

static struct slice no_type_name(void *, uint16_t)
{
	return SLICE("");
}

static void apply_line(struct observer *v, struct exchanges *links, const char *line)
{
	char kind[16], src[16], dst[16];
	int end = 0;
	assert_int_equal(sscanf(line, "%15s %15s %15s %n", kind, src, dst, &end), 3);
	struct event e = { .seq = v->seq + 1, .cause = v->seq, .text = slice_of(line + end),
		.src = (int16_t)lane_find(&lanes, slice_of(src)), .dst = (int16_t)lane_find(&lanes, slice_of(dst)) };
	while (strcmp(event_kind_name(e.kind), kind) != 0)
		e.kind++;
	e.arg = e.kind == EVENT_SOCK ? 1 : -1;
	e.msg = e.kind == EVENT_RECV ? e.cause : e.seq;
	exchanges_add(links, (struct type_names){ no_type_name, NULL }, &e);
	observer_apply(v, &lanes, &e);
}

/* Continues from a snapshot after every event, so a snapshot must hold everything. */
static struct observer *play(const char *lab, const char *script, struct observed_failure failure)
{
	struct observer *v = observer_new(run_picture(slice_of(lab), SLICE_NONE), lanes.nodes, &failure);
	struct exchanges links = { 0 };
	char *copy = xstrdup(script), *rest = NULL;
	for (char *quote = copy; (quote = strchr(quote, '\''));)
		*quote = '"';
	for (char *line = strtok_r(copy, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
		apply_line(v, &links, line);
		struct observer *snapshot = observer_clone(v);
		observer_free(v);
		v = snapshot;
	}
	exchanges_done(&links);
	free(copy);
	return v;
}

static void print_column(struct buf *b, const struct chart_table *t, const struct chart_column *c, bool only_evidence)
{
	int known = 0;
	for (int row = 0; row < c->cells; row++) {
		if (!*c->cell[row].text.s || (only_evidence && !c->cell[row].evidence))
			continue;
		if (known++ == 0)
			buf_printf(b, "%s:", c->name.s);
		buf_printf(b, " %s=%s", chart_row_name(t, &lanes, row), c->cell[row].text.s);
	}
	buf_str(b, known ? ";" : "");
}

static void expect_cells(const struct observer *v, bool only_evidence, const char *expected)
{
	struct buf b = BUF_EMPTY;
	for (const struct chart_table *t = v->chart.table; t < v->chart.table + CHART_TABLES; t++)
		for (int i = 0; i < t->columns; i++)
			print_column(&b, t, &t->column[i], only_evidence);
	assert_string_equal(buf_cstr(&b), expected);
	buf_done(&b);
}

static int marked_items(const struct observer *v)
{
	int n = 0;
	for (int i = 0; i < v->chart.items; i++)
		n += v->chart.item[i].evidence;
	return n;
}

static void test_each_lab(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct observer *v = play(cases[i].lab, cases[i].script, (struct observed_failure){ 0 });
		expect_cells(v, false, cases[i].cells);
		assert_int_equal(marked_items(v), 0);
		for (uint64_t seq = 1; seq <= v->seq; seq++) {
			struct observer *failed = play(cases[i].lab, cases[i].script,
				(struct observed_failure){ .evidence = { seq } });
			assert_int_equal(marked_items(failed), 1);
			observer_free(failed);
		}
		observer_free(v);
	}
}

/* Gives each field in turn another value. The evidence must still be marked. */
static void test_malformed_bodies(void **)
{
	static const char *const values[] = {
		"null", "''", "-1", "9223372036854775807", "1e999", "[]", "[[],[0],7,'n9',{}]", "{'n1':[[1],2],'':{}}", "{"
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		for (const char *script = cases[i].script, *colon = script; (colon = strchr(colon + 1, ':'));)
			for (size_t k = 0; k < ARRAY_LEN(values); k++) {
				struct buf b = BUF_EMPTY;
				buf_printf(&b, "%.*s:%s,'was'%s", (int)(colon - script), script, values[k], colon);
				struct observer *v = play(cases[i].lab, buf_cstr(&b),
					(struct observed_failure){ .evidence = { 1 }, .kind = { "value" }, .subject = { "7" } });
				assert_int_equal(marked_items(v), 1);
				observer_free(v);
				buf_done(&b);
			}
}

static void test_old_evidence_stays(void **)
{
	enum { VALUES = 3 * CHART_COLUMNS };
	struct buf b = BUF_EMPTY;
	for (int i = 0; i < VALUES; i++)
		buf_printf(&b, OP("n1", "'broadcast','message':%d", "'broadcast_ok'"), i);
	buf_str(&b, OP("n2", "'read'", "'read_ok','messages':[]"));
	struct observer *v = play("broadcast", buf_cstr(&b),
		(struct observed_failure){ { 2, 2 * VALUES + 2 }, { false, true }, { "value" }, { "0" }, 0 });
	expect_cells(v, true, "0: n1=new n2=lacks;");
	assert_int_equal(marked_items(v), 2);
	observer_free(v);
	buf_done(&b);
}

/* A read that lacks the subject marks only that, and not the elements that it has. */
static void test_only_claims_are_marked(void **)
{
	static const char script[] = OP("n2", "'add','element':9", "'add_ok'")
		OP("n1", "'read'", "'read_ok','value':[1,2]");
	struct observed_failure failure = { { 2, 4 }, { false, true }, { "element" }, { "9" }, 0 };
	struct observer *v = play("crdt", script, failure);
	expect_cells(v, true, "9: n1=lacks n2=added;");
	const struct chart_column *subject = &v->chart.table[0].column[2];
	assert_true(chart_cell(subject, 0)->is_wrong && !chart_cell(subject, 1)->is_wrong);
	observer_free(v);
	failure.kind = (struct chart_text){ "term" };
	v = play("crdt", script, failure);
	expect_cells(v, true, "");
	observer_free(v);
}

static void test_crashed_node_keeps_its_row(void **)
{
#define APPLIED(index) "apply n1 n1 {'type':'apply','index':" #index ",'term':1,'command':'a'}\n"
	struct observed_failure failure = { { 2 }, { true }, { "log index" }, { "2" }, 0 };
	struct observer *v = play("raft", APPLIED(1) APPLIED(2) "kill n1 n1\n", failure);
	expect_cells(v, false, "1: n1=t1 a;2: n1=t1 a;");
	observer_free(v);
	v = play("raft", APPLIED(1) APPLIED(2) "kill n1 n1\nstart n1 n1\n", failure);
	expect_cells(v, false, "2: n1=t1 a;");
	observer_free(v);
}

static void expect_bars(const char *lab, const char *script, const char *first, const char *second)
{
	struct observer *v = play(lab, script, (struct observed_failure){ 0 });
	assert_int_equal(v->chart.items, 2);
	assert_string_equal(v->chart.item[0].text.s, first);
	assert_string_equal(v->chart.item[1].text.s, second);
	assert_true(v->chart.item[0].last && v->chart.item[1].last);
	observer_free(v);
}

static void test_labs_with_only_a_timeline(void **)
{
	expect_bars("tracing", TRACED, "a, root of trace abcd", "b, trace abcd");
	expect_bars("txn", TRANSACTIONS, "read k3=7, add k4=1: commit", "add k4=2: conflict");
}

static void test_setup_requests_get_no_bar(void **)
{
	static const char script[] = OP("n1", "'init'", "'init_ok'") OP("n1", "'topology','topology':{}", "'topology_ok'")
		OP("n1", "'generate'", "'generate_ok','id':1");
	struct observer *v = play("unique-ids", script, (struct observed_failure){ 0 });
	assert_int_equal(v->chart.items, 1);
	assert_non_null(strstr(v->chart.item[0].text.s, "generate"));
	observer_free(v);
}

static void test_restart_stays_with_a_cited_crash(void **)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, "kill n2 n2\nstart n2 n2\n");
	for (int i = 0; i < 2 * CHART_ITEMS; i++)
		buf_str(&b, OP("n1", "'read'", "'read_ok'"));
	struct observer *v = play("raft", buf_cstr(&b), (struct observed_failure){ .evidence = { 1 } });
	int restarts = 0;
	for (int i = 0; i < v->chart.items; i++)
		restarts += v->chart.item[i].is_restart;
	assert_int_equal(restarts, 1);
	observer_free(v);
	buf_done(&b);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_lab), cmocka_unit_test(test_malformed_bodies),
		cmocka_unit_test(test_old_evidence_stays), cmocka_unit_test(test_only_claims_are_marked),
		cmocka_unit_test(test_crashed_node_keeps_its_row),
		cmocka_unit_test(test_restart_stays_with_a_cited_crash), cmocka_unit_test(test_labs_with_only_a_timeline),
		cmocka_unit_test(test_setup_requests_get_no_bar),
	};
	lanes_init(&lanes, 4, 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
