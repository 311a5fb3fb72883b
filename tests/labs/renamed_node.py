"""Gives a Python node other names for its messages, as a learner who designs them would choose.

`renamed(lab_id, source)` returns the new source. The type and the top-level fields of each message between nodes are
spelled backwards after an x, so `reduce_ok {job}` travels as `xko_ecuder {xboj}`. Names that the lab's contract fixes
are kept, and so are errors. The longer names can exceed a tight budget of bytes.
"""
ALWAYS_KEPT = ("type", "msg_id", "in_reply_to")
KEPT_FIELDS = {"lamport": ("time",), "vector": ("time",)}
KEPT_MESSAGES = {
    "lamport": ("note",),
    "vector": ("note",),
    "kademlia": ("find_node", "find_node_ok"),
    "pbft": ("pre_prepare", "prepare", "commit", "checkpoint", "view_change", "new_view"),
}

RENAMING_NODE = '''
def translate(body, rename):
    if body["type"] in messages:
        return body
    return {**{key if key in fields else rename(key): body[key] for key in body}, "type": rename(body["type"])}


class Node(dlab.Node):
    def send(self, dest, body):
        super().send(dest, translate(body, lambda name: "x" + name[::-1]) if dest in self.node_ids else body)

    def _dispatch(self, msg):
        if msg["src"] in self.node_ids and str(msg["body"].get("type")).startswith("x"):
            msg["body"] = translate(msg["body"], lambda name: name[:0:-1])
        super()._dispatch(msg)


dlab.Node = Node
'''


def renamed(lab_id, source):
    """Line numbers do not change. A node without the SDK is returned as it is."""
    fields, messages = ALWAYS_KEPT + KEPT_FIELDS.get(lab_id, ()), ("error", *KEPT_MESSAGES.get(lab_id, ()))
    install = f"exec({RENAMING_NODE!r}, dict(dlab=dlab, fields={fields}, messages={messages}))"
    return source.replace("node = dlab.Node()", f"{install}; node = dlab.Node()")
