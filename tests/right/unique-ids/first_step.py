# part: one-node
"""The starter after the first step of the guide: it counts."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
count = 0


@node.on("generate")
def on_generate(msg):
    global count
    count += 1
    node.reply(msg, {"type": "generate_ok", "id": count})


node.run()
