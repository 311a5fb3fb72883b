# part: room-loss
"""Sends each post once, and repeats the unacknowledged ones every 2 s."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
room = {}  # ID -> text, in order of delivery


def transmit(peer, line):
    def on_outcome(reply):
        if reply["body"]["type"] == "error":
            transmit(peer, line)

    node.rpc(peer, dict(line), on_outcome, 2000)


@node.on("say")
def on_say(msg):
    line = {"type": "line", "id": f"{node.node_id}-{len(room)}", "text": msg["body"]["text"]}
    room[line["id"]] = line["text"]
    for peer in node.node_ids:
        if peer != node.node_id:
            transmit(peer, line)
    node.reply(msg, {"type": "say_ok"})


@node.on("line")
def on_line(msg):
    room.setdefault(msg["body"]["id"], msg["body"]["text"])
    node.reply(msg, {"type": "line_ok"})


@node.on("read")
def on_read(msg):
    node.reply(msg, {"type": "read_ok", "texts": list(room.values())})


node.run()
