# test: unicode  null, false, 0 and empty containers become the empty string
# next: whatever its JSON type
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("echo")
def echo(msg):
    value = msg["body"].get("echo")
    node.reply(msg, {"type": "echo_ok", "echo": value or ""})


node.run()
