"""exactly-once: `add {delta}` on any node updates the counter on n1 exactly once. `read {}` returns it."""
import os, sys
sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import dlab
from dlab_validate import reject_malformed

node = dlab.Node()
value = 0  # for now, each node has its own counter


@node.on("add")
def add(msg: "dlab.ExactlyOnceAdd"):
    global value
    if reject_malformed(node, msg, "delta:int"):
        return
    value += msg["body"]["delta"]
    # Your code goes here. Rename this handler to "apply". Write a new "add" handler that forwards the request
    # to n1 and waits for its reply. node.rpc("n1", {"type": ...}, on_reply, timeout_ms) sends a request. The
    # callback receives the reply, or a message with the body {"type": "error", "code": 0} after a timeout.
    node.reply(msg, {"type": "add_ok"})


@node.on("read")
def read(msg: "dlab.ExactlyOnceRead"):
    node.reply(msg, {"type": "read_ok", "value": value})


node.run()
