# part: partition
"""Sends all its values to every node twice a second, and acknowledges a broadcast only after the next such round."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
values = set()
waiting = []


@node.on("init")
def gossip_round(msg=None):
    for name in node.node_ids:
        if name != node.node_id:
            node.send(name, {"type": "gossip", "values": sorted(values)})
    while waiting:
        node.reply(waiting.pop(), {"type": "broadcast_ok"})
    node.timer("round", 500, gossip_round)


@node.on("gossip")
def gossip(msg):
    values.update(msg["body"]["values"])


@node.on("broadcast")
def broadcast(msg):
    values.add(msg["body"]["message"])
    waiting.append(msg)


@node.on("read")
def read(msg):
    node.reply(msg, {"type": "read_ok", "messages": sorted(values)})


node.run()
