"""broadcast: a value that one node was given must reach all nodes.

A client sends {"type": "broadcast", "message": 7} to one node and {"type": "read"} to any."""
import os, sys
sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import dlab

node = dlab.Node()
values = []


@node.on("topology")
def topology(msg):
    # Who your neighbours could be: msg["body"]["topology"][node.node_id]. You may as well choose your own.
    node.reply(msg, {"type": "topology_ok"})


@node.on("broadcast")
def broadcast(msg):
    values.append(msg["body"]["message"])
    # Your code comes here. The other nodes (node.node_ids) must learn the value too. Tell them with
    # node.send(name, body), in a message of your own. That needs a handler, too.
    node.reply(msg, {"type": "broadcast_ok"})


@node.on("read")
def read(msg):
    node.reply(msg, {"type": "read_ok", "messages": values})


node.run()
