# part: hash-one
"""The starter after the first step of the guide: one node keeps the whole table."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
table = {}


@node.on("put")
def on_put(msg):
    table[msg["body"]["key"]] = msg["body"]["value"]
    node.reply(msg, {"type": "put_ok"})


@node.on("get")
def on_get(msg):
    key = msg["body"]["key"]
    if key in table:
        node.reply(msg, {"type": "get_ok", "value": table[key]})
    else:
        node.reply_error(msg, 20, "no such key")


@node.on("keys")
def on_keys(msg):
    node.reply(msg, {"type": "keys_ok", "keys": list(table)})


@node.on("join")
def on_join(msg):
    node.reply(msg, {"type": "join_ok"})


@node.on("leave")
def on_leave(msg):
    node.reply(msg, {"type": "leave_ok"})


@node.on("scan")
def on_scan(msg):
    node.reply(msg, {"type": "scan_ok", "keys": []})


@node.on("place")
def on_place(msg):
    node.reply(msg, {"type": "place_ok"})


node.run()
