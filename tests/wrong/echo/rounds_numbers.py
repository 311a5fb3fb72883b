# test: unicode  prints a fraction with six digits
# next: return the value unchanged
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("echo")
def echo(msg):
    value = msg["body"].get("echo")
    node.reply(msg, {"type": "echo_ok", "echo": float("%g" % value) if type(value) is float else value})


node.run()
