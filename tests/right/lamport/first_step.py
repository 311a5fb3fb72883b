# part: count-one
"""The starter after the first step of the guide: it counts events and receipts."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
clock = 0


def tick(heard):
    global clock
    clock = max(clock, heard) + 1
    return clock


@node.on("event")
def on_event(msg):
    node.reply(msg, {"type": "event_ok", "time": tick(0)})


@node.on("receive")
def on_receive(msg):
    node.reply(msg, {"type": "receive_ok", "time": tick(msg["body"]["time"])})


@node.on("send")
def on_send(msg):
    node.reply(msg, {"type": "send_ok"})


@node.on("order")
def on_order(msg):
    node.reply(msg, {"type": "order_ok", "events": []})


@node.on("lock")
def on_lock(msg):
    node.reply(msg, {"type": "lock_ok", "asked": 0})


@node.on("unlock")
def on_unlock(msg):
    node.reply(msg, {"type": "unlock_ok"})


node.run()
