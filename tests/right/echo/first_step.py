# part: one
"""The starter after the first step of the guide: it gives back what it was given."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("echo")
def on_echo(msg):
    node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"]})


node.run()
