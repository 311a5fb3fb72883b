# part: room-three
"""The starter after the first step of the guide: it tells each text to the others, once."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
room = []


@node.on("say")
def on_say(msg):
    text = msg["body"]["text"]
    room.append(text)
    for name in node.node_ids:
        if name != node.node_id:
            node.send(name, {"type": "line", "text": text})
    node.reply(msg, {"type": "say_ok"})


@node.on("line")
def on_line(msg):
    room.append(msg["body"]["text"])


@node.on("read")
def on_read(msg):
    node.reply(msg, {"type": "read_ok", "texts": room})


node.run()
