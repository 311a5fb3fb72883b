"""Intersects all samples, polls one request at a time, and reads the interval's lower end. The hybrid logical clock has
no disk: after a start, it waits until its wall clock has passed every timestamp that it can have issued."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
samples, waiting = [], []
highest, physical, logical = 0, 0, 0


@node.on("init")
def start(msg):
    node.timer("ready", 450, serve_waiting)
    if node.node_id != node.node_ids[0]:
        poll()


def poll():
    sent = node.now()

    def on_reply(reply):
        if "wall" in reply["body"]:
            samples.append((reply["body"]["wall"], sent, node.now()))
        node.timer("poll", 200, poll)

    node.rpc(node.node_ids[0], {"type": "ping"}, on_reply, 1000)


def read(msg):
    global highest
    now = node.now()
    known = [(node.wall(), now, now)] if node.node_id == node.node_ids[0] else samples
    if not known:
        return node.reply_error(msg, 11, "not synchronized")
    ends = [max(wall + int((now - received) * 0.95) for wall, _, received in known),
            min(wall + int((now - sent) / 0.95) for wall, sent, _ in known)]
    highest = max(highest, min(ends))
    if msg["body"]["type"] == "bounds":
        node.reply(msg, {"type": "bounds_ok", "earliest": min(ends), "latest": max(ends)})
    else:
        node.reply(msg, {"type": "read_time_ok", "time": highest})


def serve_waiting():
    global waiting
    requests, waiting = waiting, None
    for msg in requests:
        event(msg)


def event(msg):
    global physical, logical
    body = msg["body"]
    if waiting is not None:
        return waiting.append(msg)
    known = [(physical, logical)]
    if body["type"] == "observe":
        known.append((body.get("physical"), body.get("logical")))
        if any(type(part) is not int for part in known[1]):
            return node.reply_error(msg, 12, "malformed timestamp")
    physical = max(node.wall(), *(time for time, _ in known))
    logical = max([count + 1 for time, count in known if time == physical], default=0)
    node.reply(msg, {"type": body["type"] + "_ok", "physical": physical, "logical": logical})


node.on("ping", lambda msg: node.reply(msg, {"type": "pong", "wall": node.wall()}))
for kind, handler in ("bounds", read), ("read_time", read), ("tick", event), ("observe", event):
    node.on(kind, handler)
node.run()
