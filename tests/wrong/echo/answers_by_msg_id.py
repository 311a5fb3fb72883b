# test: ids-out-of-order
# next: Build each reply from the request that it answers
# rule: 2
"""Remembers answers by msg_id alone, and each client counts from 1."""
import os, sys
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../core/sdk/python"))
import dlab

node = dlab.Node()
answers = {}


@node.on("echo")
def echo(msg):
    value = answers.setdefault(msg["body"]["msg_id"], msg["body"].get("echo"))
    node.reply(msg, {"type": "echo_ok", "echo": value})


node.run()
