# part: snap
"""Keeps the last 100 applied entries in memory, and sends those instead of a snapshot if it can."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Trailing(raft.Raft):
    trail = {}

    def apply(self, index, entry):
        self.trail[index] = entry
        self.trail.pop(index - 100, None)
        super().apply(index, entry)

    def entry(self, index):
        return self.trail[index] if index <= self.snapshot["index"] else super().entry(index)

    def send_snapshot(self, peer):
        first, end = self.followers[peer].next, self.snapshot["index"] + 1
        if all(index in self.trail for index in range(first - 1, end)):
            self.send_entries(peer, [self.trail[index] for index in range(first, end)])
        else:
            super().send_snapshot(peer)


raft.main(Trailing)
