# test: one  a timer of 0 ms polls for a deadline
# next: timer of 0 ms
# rule: protocol
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()


def reply_at(deadline, msg):
    if node.now() < deadline:
        node.timer("poll", 0, lambda: reply_at(deadline, msg))
    else:
        node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"]})


node.on("echo", lambda msg: reply_at(node.now() + 1, msg))
node.run()
