# test: restart
# next: a crash erases the node's memory
# rule: 5
"""Node and counter, in memory only: after a crash it counts from 1 again."""
import os, sys
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../core/sdk/python"))
import dlab

node = dlab.Node()
count = 0


@node.on("generate")
def generate(msg):
    global count
    count += 1
    node.reply(msg, {"type": "generate_ok", "id": "%s-%d" % (node.node_id, count)})


node.run()
