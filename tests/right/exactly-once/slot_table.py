"""A slot table, as in the sessions of NFS 4.1. Each front end has a few named slots, with one add in flight in each.
n1 keeps only the latest request of each slot, and reports its table only when the number of slots changes."""
import collections
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

SERVER, SLOTS = "n1", 8
node = dlab.Node()
incarnation = number = value = 0
latest = {}  # slot -> [incarnation, number]
free, waiting = collections.deque(), collections.deque()


@node.on("init")
def init(msg):
    global incarnation, value, latest
    incarnation = (node.load("incarnation") or 0) + 1
    node.save("incarnation", incarnation)
    value, latest = node.load("counter") or (0, {})
    free.extend(f"{node.node_id}/{i}" for i in range(SLOTS))
    if node.node_id == SERVER:
        node.state({"table": len(latest)})


def ask(body, on_reply, pause=200):
    def answered(msg):
        if msg["body"]["type"] == "error":
            ask(body, on_reply, min(2 * pause, 2000))
        else:
            on_reply(msg["body"])
    node.rpc(SERVER, body, answered, timeout_ms=pause // 2 + node.random(pause // 2))


def forward(msg, slot):
    global number

    def applied(_):
        node.reply(msg, {"type": "add_ok"})
        free.append(slot)
        fill_slots()
    number += 1
    ask({"type": "apply", "slot": slot, "id": [incarnation, number], "delta": msg["body"]["delta"]}, applied)


def fill_slots():
    while free and waiting:
        forward(waiting.popleft(), free.popleft())


def count(delta):
    global value
    value += delta
    node.save("counter", [value, latest])


@node.on("add")
def add(msg):
    if type(msg["body"].get("delta")) is not int:
        node.reply_error(msg, 12, "delta must be an integer")
    elif node.node_id == SERVER:
        count(msg["body"]["delta"])
        node.reply(msg, {"type": "add_ok"})
    else:
        waiting.append(msg)
        fill_slots()


@node.on("apply")
def apply(msg):
    body, size = msg["body"], len(latest)
    if [type(body.get(field)) for field in ("slot", "id", "delta")] != [str, list, int]:
        node.reply_error(msg, 12, "apply needs a slot, an id and a delta")
        return
    if body["id"] > latest.get(body["slot"], []):
        latest[body["slot"]] = body["id"]
        count(body["delta"])
    if len(latest) != size:
        node.state({"table": len(latest)})
    node.reply(msg, {"type": "apply_ok"})


@node.on("read")
def read(msg):
    if node.node_id == SERVER:
        node.reply(msg, {"type": "read_ok", "value": value})
    else:
        ask({"type": "read"}, lambda body: node.reply(msg, {"type": "read_ok", "value": body["value"]}))


node.run()
