# part: storm
"""Holds each reply for 12 s. The final read has at least 15 s."""
import itertools
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Variant(Validator):
    def __init__(self, node):
        super().__init__(node)
        reply, timers = node.reply, itertools.count()

        def reply_late(msg, body):
            if body["type"] == "init_ok":
                reply(msg, body)
            else:
                node.timer(f"reply {next(timers)}", 12000, lambda: reply(msg, body))
        node.reply = reply_late


main(Variant)
