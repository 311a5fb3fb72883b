"""A stand-in for a raft-kv node, which answers a write with the session and the sequence number that it received.

The write's `value` chooses the reply: {"code": N} is that error, {"only": NODE} is a refusal at every other node, and
{"group": N} waits until N such writes have arrived. "silent" gets no reply."""
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "core/sdk/python"))
import dlab

UNAVAILABLE = 11
node, waiting = dlab.Node(), []


def answer(msg, **fields):
    node.reply(msg, {**fields, "session": msg["body"].get("session"), "seq": msg["body"].get("seq")})


@node.on("write")
def write(msg):
    value = msg["body"]["value"]
    if value == "silent":
        return
    if "code" in value or value.get("only", node.node_id) != node.node_id:
        answer(msg, type="error", code=value.get("code", UNAVAILABLE), text="as requested")
        return
    waiting.append(msg)
    if len(waiting) >= value.get("group", 1):
        while waiting:
            answer(waiting.pop(), type="write_ok")


node.run()
