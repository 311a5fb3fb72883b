"""Has no incarnation number. It reserves blocks of a counter on disk, and its IDs are integers that interleave with
those of the other nodes."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

BLOCK = 500

node = dlab.Node()
count = reserved = None


@node.on("generate")
def generate(msg):
    global count, reserved
    if count is None:
        count = reserved = node.load("reserved") or 0
    if count == reserved:
        reserved += BLOCK
        node.save("reserved", reserved)
    node.reply(msg, {"type": "generate_ok", "id": count * len(node.node_ids) + node.node_ids.index(node.node_id)})
    count += 1


node.run()
