"""echo: replies to each echo request with the same value."""
import os, sys
sys.path[:0] = [os.path.join(os.path.dirname(os.path.abspath(__file__)), up) for up in ("..", "../../../core/sdk/python")]
import dlab

node = dlab.Node()


@node.on("echo")
def echo(msg):
    if msg["body"].get("in_reply_to") is not None:
        return  # a reply is never answered
    node.reply(msg, {"type": "echo_ok", "echo": msg["body"].get("echo")})


node.run()
