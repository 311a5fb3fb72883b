# test: unicode  null is taken for a missing field
# next: "echo":null
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("echo")
def echo(msg):
    value = msg["body"].get("echo")
    if value is None:
        node.reply_error(msg, 12, "echo is missing")
    else:
        node.reply(msg, {"type": "echo_ok", "echo": value})


node.run()
