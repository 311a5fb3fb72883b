# test: storm  replies only to init after a restart
# next: did not answer echo
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


@node.on("init")
def init(msg):
    global restarted
    restarted = node.load("started")
    node.save("started", True)


@node.on("echo")
def echo(msg):
    if not restarted:
        node.reply(msg, {"type": "echo_ok", "echo": msg["body"].get("echo")})


node.run()
