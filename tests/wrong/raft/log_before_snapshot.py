# test: snap-restart-follower  saves the shortened log first, and the snapshot in a second file
# next: no later than the shorter log
# rule: 32
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def set_snapshot(self, snapshot, log):
        super().set_snapshot(snapshot, log)
        self.node.save("snapshot", snapshot)

    def load(self):
        empty = self.snapshot
        super().load()
        saved = self.node.load("snapshot") or empty
        if saved["index"] != self.snapshot["index"]:  # the log does not fit the snapshot
            super().set_snapshot(saved, [])


raft.main(Wrong)
