# part: phases-order
"""The starter after the first step of the guide."""
import hashlib, pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
requests, number = {}, 0


@node.on("add")
def on_add(msg):
    global number
    text = "%s %s %s %s" % (msg["src"], msg["body"]["msg_id"], msg["body"]["type"], msg["body"].get("amount"))
    digest = hashlib.sha256(text.encode()).hexdigest()[:32]
    requests[digest] = msg
    if node.node_id == "n1":
        number += 1
        for name in node.node_ids[1:]:
            node.send(name, {"type": "pre_prepare", "view": 0, "number": number, "digest": digest})


@node.on("read")
def on_read(msg):
    on_add(msg)


node.run()
