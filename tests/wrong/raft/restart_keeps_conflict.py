# test: snap-install-crash  saves the snapshot before the log, and at a restart keeps entries that conflict with it
# next: discard a log that conflicts with the snapshot
# source: https://github.com/databendlabs/openraft/pull/559 (rules 17 and 32)
# rule: 17, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def set_snapshot(self, snapshot, log):
        self.node.save("snapshot", snapshot)
        super().set_snapshot(snapshot, log)

    def load(self):
        super().load()
        saved = self.node.load("snapshot")
        if saved and saved["index"] > self.snapshot["index"]:
            super().set_snapshot(saved, self.entries_from(saved["index"] + 1))


raft.main(Wrong)
