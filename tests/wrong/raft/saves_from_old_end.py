# test: persist-replaced  a follower that truncates its log saves it only from its old end on
# next: does a follower save them all
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    """Keeps 16 entries in a file, and has no snapshots."""
    saved = 0

    def save_log(self, first):
        if self.snapshot["index"]:
            return super().save_log(first)
        for part in range(min(self.saved, len(self.log) - 1) // 16, len(self.log) // 16 + 1):
            self.node.save(f"part{part}", self.log[16 * part:16 * part + 16])
        self.saved = len(self.log)

    def load(self):
        super().load()
        while not self.snapshot["index"] and len(self.log) % 16 == 0:
            entries = self.node.load(f"part{len(self.log) // 16}")
            if not entries:
                break
            self.add(entries)
        self.saved = len(self.log)


raft.main(Wrong)
