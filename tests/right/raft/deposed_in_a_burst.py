# part: log-bytes
"""The first leader steps down with 100 unanswered commands, as it may when a slow disk delays its heartbeats."""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
from raft import Raft, main  # noqa: E402

BURST = 100


class Deposed(Raft):
    def propose(self, msg):
        super().propose(msg)
        if self.term == 1 and len(self.waiting) == BURST:
            self.become_follower()


main(Deposed)
