# part: ping-calm
"""The starter after the first step of the guide."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
alive, turns = [], []


@node.on("init")
def on_init(msg):
    alive.extend(node.node_ids)
    node.timer("period", node.random(200), tick)


def tick():
    node.timer("period", node.config.get("period_ms", 200), tick)
    if not turns:
        turns.extend(name for name in alive if name != node.node_id)
    node.rpc(turns.pop(node.random(len(turns))), {"type": "ping"}, lambda answer: None)


@node.on("ping")
def on_ping(msg):
    node.reply(msg, {"type": "ping_ok"})


@node.on("members")
def on_members(msg):
    node.reply(msg, {"type": "members_ok", "alive": alive, "suspected": []})


@node.on("join")
def on_join(msg):
    node.reply(msg, {"type": "join_ok"})


@node.on("leave")
def on_leave(msg):
    node.reply(msg, {"type": "leave_ok"})


node.run()
