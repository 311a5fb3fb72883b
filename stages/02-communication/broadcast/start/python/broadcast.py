"""broadcast: a value submitted to one node must eventually reach every node.

A client sends {"type": "broadcast", "message": 7} to one node and {"type": "read"} to any."""
import os, sys
sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import dlab
from dlab_validate import reject_malformed

node = dlab.Node()
values = []


@node.on("topology")
def topology(msg: "dlab.BroadcastTopology"):
    if reject_malformed(node, msg, "topology:{[text]}"):
        return
    # msg["body"]["topology"][node.node_id] suggests neighbours. You may ignore it.
    node.reply(msg, {"type": "topology_ok"})


@node.on("broadcast")
def broadcast(msg: "dlab.BroadcastBroadcast"):
    if reject_malformed(node, msg, "message:int"):
        return
    values.append(msg["body"]["message"])
    # Your code goes here. Forward the value to the other nodes (node.node_ids) with node.send(name, body).
    # Choose a message type for this, and add a handler for it.
    node.reply(msg, {"type": "broadcast_ok"})


@node.on("read")
def read(msg: "dlab.BroadcastRead"):
    node.reply(msg, {"type": "read_ok", "messages": values})


node.run()
