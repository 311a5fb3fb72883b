# part: count-one
"""The starter after the first step of the guide: it counts events and receipts."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
clock = {}


def tick():
    clock[node.node_id] = clock.get(node.node_id, 0) + 1
    return clock


def receive(time):
    for name in time:
        clock[name] = max(clock.get(name, 0), time[name])
    return tick()


@node.on("event")
def on_event(msg):
    node.reply(msg, {"type": "event_ok", "time": tick()})


@node.on("receive")
def on_receive(msg):
    node.reply(msg, {"type": "receive_ok", "time": receive(msg["body"]["time"])})


@node.on("send")
def on_send(msg):
    node.reply(msg, {"type": "send_ok"})


@node.on("compare")
def on_compare(msg):
    node.reply(msg, {"type": "compare_ok", "order": ""})


@node.on("write")
def on_write(msg):
    node.reply(msg, {"type": "write_ok"})


@node.on("read")
def on_read(msg):
    node.reply(msg, {"type": "read_ok", "values": []})


node.run()
