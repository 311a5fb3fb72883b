"""Has no incarnation number. It saves its counter before every reply, which is correct but slow."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("generate")
def generate(msg):
    count = (node.load("count") or 0) + 1
    node.save("count", count)
    node.reply(msg, {"type": "generate_ok", "id": [node.node_id, count]})


node.run()
