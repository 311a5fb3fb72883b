# part: five-nodes
"""The starter after the first step of the guide: it tells what is new to the others, once."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
values = []


def learn(value):
    if value not in values:
        values.append(value)
        for name in node.node_ids:
            if name != node.node_id:
                node.send(name, {"type": "gossip", "value": value})


@node.on("gossip")
def gossip(msg):
    learn(msg["body"]["value"])


@node.on("topology")
def topology(msg):
    node.reply(msg, {"type": "topology_ok"})


@node.on("broadcast")
def broadcast(msg):
    learn(msg["body"]["message"])
    node.reply(msg, {"type": "broadcast_ok"})


@node.on("read")
def read(msg):
    node.reply(msg, {"type": "read_ok", "messages": values})


node.run()
