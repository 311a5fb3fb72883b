# part: map-check
"""The starter after the first step of the guide."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
store = {}  # as it stands, every node has a map of its own


def execute(body):
    """The state machine: carries out one operation, and returns the answer."""
    key = body["key"]
    if body["type"] == "write":
        store[key] = body["value"]
        return {"type": "write_ok"}
    if key not in store:
        return {"type": "error", "code": 20, "text": "no such key"}
    if body["type"] == "read":
        return {"type": "read_ok", "value": store[key]}
    if store[key] != body["from"]:
        return {"type": "error", "code": 22, "text": "another value"}
    store[key] = body["to"]
    return {"type": "cas_ok"}


NEEDS = {"read": ["key"], "write": ["key", "value"], "cas": ["key", "from", "to"]}


def request(msg):
    for name in NEEDS[msg["body"]["type"]]:
        if name not in msg["body"]:
            node.reply_error(msg, 12, name + " is missing")
            return
    node.reply(msg, execute(msg["body"]))


for kind in ("read", "write", "cas"):
    node.on(kind, request)
node.run()
