# part: storm
"""Handles each request immediately, but holds the reply for 4 s. The protocol allows 5 s."""
import itertools
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec

node = Codec().node
reply, timers = node.reply, itertools.count()


def reply_late(msg, body):
    if body["type"] == "init_ok":
        reply(msg, body)
    else:
        node.timer(f"reply {next(timers)}", 4000, lambda: reply(msg, body))


node.reply = reply_late
node.run()
