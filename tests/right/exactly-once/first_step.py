# part: calm
"""The starter after the first step of the guide: only n1 counts."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
value = 0


@node.on("apply")
def apply(msg):
    global value
    value += msg["body"]["delta"]
    node.reply(msg, {"type": "add_ok"})


@node.on("get")
def get(msg):
    node.reply(msg, {"type": "read_ok", "value": value})


@node.on("read")
def read(msg):
    def answered(answer):
        shown = answer["body"]["value"]
        node.reply(msg, {"type": "read_ok", "value": shown})
    node.rpc("n1", {"type": "get"}, answered)


@node.on("add")
def add(msg):
    def answered(answer):
        node.reply(msg, {"type": "add_ok"})
    node.rpc("n1", {"type": "apply", "delta": msg["body"]["delta"]}, answered)


node.run()
