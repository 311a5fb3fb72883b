# part: phases-order
"""The starter after the first step of the guide."""
import hashlib, hmac, pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
requests, number = {}, 0


def say(type, view, number, digest):
    key = node.config.get("keys", {}).get(node.node_id, node.node_id)
    sig = hmac.new(key.encode(), f"{type} {view} {number} {digest}".encode(), "sha256").hexdigest()[:32]
    for name in node.node_ids:
        if name != node.node_id:
            node.send(name, {"type": type, "view": view, "number": number, "digest": digest, "sig": sig})


@node.on("add")
def on_add(msg):
    global number
    text = "%s %s %s %s" % (msg["src"], msg["body"]["msg_id"], msg["body"]["type"], msg["body"].get("amount"))
    digest = hashlib.sha256(text.encode()).hexdigest()[:32]
    requests[digest] = msg
    if node.node_id == "n1":
        number += 1
        say("pre_prepare", 0, number, digest)


@node.on("read")
def on_read(msg):
    on_add(msg)


node.run()
