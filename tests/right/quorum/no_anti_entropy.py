# part: storm
"""The node after part 2: it has no deletes, fallback nodes, read repair or anti-entropy yet."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Siblings(Quorum):
    def on_delete(self, msg):
        self.node.reply_error(msg, 10, "not supported")

    def ask_standin(self, away, key, state, confirm, turn, tries=0):
        pass

    def repair(self, key, states):
        pass

    def sync(self):
        pass


main(Siblings)
