# test: calm
# next: before any message containing that number had reached n1
# rule: 1
"""A store that stores nothing: it acknowledges every add, and reads 0."""
import os, sys
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("add")
def add(msg):
    node.reply(msg, {"type": "add_ok"})


@node.on("read")
def read(msg):
    node.reply(msg, {"type": "read_ok", "value": 0})


node.run()
