# part: enough-own
"""The starter after the first step of the guide."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
table = {}  # key -> number, values


@node.on("get")
def on_get(msg):
    number, values = table.get(msg["body"]["key"], (0, []))
    node.reply(msg, {"type": "get_ok", "values": values, "context": number})


@node.on("put")
def on_put(msg):
    body = msg["body"]
    table[body["key"]] = (body.get("context", 0) + 1, [body["value"]])
    node.reply(msg, {"type": "put_ok"})


@node.on("delete")
def on_delete(msg):
    node.reply(msg, {"type": "delete_ok"})


@node.on("replica")
def on_replica(msg):
    node.reply(msg, {"type": "replica_ok", "values": []})


node.run()
