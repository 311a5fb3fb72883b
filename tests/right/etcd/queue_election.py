"""The election of etcd's own client library: each candidate has a key, and the oldest one leads. The node picks its
lease IDs, abandons a lease at its own deadline, and reads the whole configuration again after each event."""
import base64
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
me = {"lease": 0, "granted": False, "until": 0, "token": 0, "values": {}}


def b64(text):
    return base64.b64encode(text.encode()).decode()


def under(path):
    return {"key": b64(path), "rangeEnd": b64(path[:-1] + "0")}


def pairs(reply, path):
    return {base64.b64decode(kv["key"]).decode()[len(path):]: base64.b64decode(kv.get("value", "")).decode()
            for kv in reply.get("kvs", [])}


def call(path, request, then, otherwise=lambda: None):
    def answered(msg):
        otherwise() if msg["body"]["type"] == "error" else then(msg["body"])
    node.rpc("etcd", dict(request, type=path), answered, 1500)


def tick():
    node.timer("tick", 400, tick)
    sent = node.now()
    if not me["granted"] or sent >= me["until"]:
        me.update(lease=1 + node.random(1 << 50), granted=False, token=0)
    lease = me["lease"]

    def renewed(reply):
        if lease == me["lease"] and "TTL" in reply:
            me.update(granted=True, until=max(me["until"], sent + 1700))
            puts = [{"requestPut": {"key": b64(key), "value": b64(node.node_id), "lease": lease}}
                    for key in ("/services/worker/" + node.node_id, "/election/%x" % lease)]
            oldest = {"requestRange": dict(under("/election/"), sortTarget="CREATE", sortOrder="ASCEND", limit=1)}
            call("kv/txn", {"success": puts + [oldest]}, elected)

    def elected(reply):
        kv = reply["responses"][2]["response_range"]["kvs"][0]
        if int(kv["lease"]) == me["lease"]:
            me["token"] = int(kv["create_revision"])
    call("lease/keepalive" if me["granted"] else "lease/grant", {"ID": lease, "TTL": 2}, renewed)


def load():
    def loaded(reply):
        me["values"] = pairs(reply, "/config/")
        start = int(reply["header"]["revision"]) + 1
        call("watch", {"createRequest": dict(under("/config/"), startRevision=start)}, lambda _: load(), load)
    call("kv/range", under("/config/"), loaded, load)


def token():
    return me["token"] if node.now() < me["until"] else 0


@node.on("discover")
def discover(msg):
    if type(msg["body"].get("service")) is not str:
        return node.reply_error(msg, 12, "no service")
    path = "/services/%s/" % msg["body"]["service"]
    call("kv/range", dict(under(path), keysOnly=True),
         lambda reply: node.reply(msg, {"type": "discover_ok", "instances": sorted(pairs(reply, path), reverse=True)}),
         lambda: node.reply_error(msg, 11, "no etcd"))


@node.on("publish")
def publish(msg):
    if type(msg["body"].get("value")) is not str:
        return node.reply_error(msg, 12, "no value")
    if not token():
        return node.reply_error(msg, 22, "refused")
    call("kv/txn", {"compare": [{"key": b64("/election/%x" % me["lease"]), "target": 1, "createRevision": token()}],
                    "success": [{"requestPut": {"key": b64("/result"), "value": b64(msg["body"]["value"])}}]},
         lambda r: node.reply(msg, {"type": "publish_ok"}) if r.get("succeeded") else node.reply_error(msg, 22, "late"),
         lambda: node.reply_error(msg, 13, "no etcd"))


node.on("config", lambda msg: node.reply(msg, {"type": "config_ok", "values": me["values"]}))
node.on("leader", lambda msg: node.reply(msg, {"type": "leader_ok", "token": token()}))
node.on("init", lambda msg: (tick(), load()))
node.run()
