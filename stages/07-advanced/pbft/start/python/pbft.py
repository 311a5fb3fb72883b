"""pbft: Byzantine fault tolerance.

Every replica runs this program. A client sends each request to all replicas
with the same msg_id, and waits for matching replies from two of the four. n1
is the first primary, so it assigns the sequence numbers.

`dlab guide pbft` has the lesson, `dlab guide sdk` the SDK.
"""
import hmac
import os
import sys
from typing import Any

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import dlab  # noqa: E402
from dlab_validate import reject_malformed  # noqa: E402

Message = dict[str, Any]
node = dlab.Node()


# Builds a message with this replica's signature. Step 2 of part 1 needs it.
def signed(type: str, view: int, number: int, digest: str) -> Message:
    key = node.config.get("keys", {}).get(node.node_id, node.node_id)
    text = f"{type} {view} {number} {digest}"
    sig = hmac.new(key.encode(), text.encode(), "sha256").hexdigest()
    return {"type": type, "view": view, "number": number,
            "digest": digest, "sig": sig[:32]}


def on_add(msg: Message) -> None:
    """Adds to the sum, and returns the request's sequence number and the new
    sum."""
    fields = "amount:int"
    if reject_malformed(node, msg, fields):
        return
    # msg["body"] has "amount".
    # Your code goes here. Keep the message, and reply only after the replicas
    # have agreed on its sequence number.
    node.reply(msg, {"type": "add_ok", "number": 0, "sum": 0})


def on_read(msg: Message) -> None:
    """Returns the request's sequence number and the current sum."""
    # Your code goes here. Reads need a sequence number too.
    node.reply(msg, {"type": "read_ok", "number": 0, "sum": 0})


node.on("add", on_add)
node.on("read", on_read)
node.run()
