# test: persist-replaced  what was replaced in the log is still on the disk behind it, and comes back in a restart
# next: entries that it had replaced
# rule: 27
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_log(self, first):
        old = self.node.load("all") or {"before": 0, "entries": []}
        behind = old["entries"][max(self.last_index() - old["before"], 0):]
        self.node.save("all", {"before": self.snapshot["index"], "entries": self.log + behind, "snapshot": self.snapshot})

    def load(self):
        super().load()
        saved = self.node.load("all")
        if saved:
            self.snapshot = saved["snapshot"]
            self.changes = [(self.snapshot["index"], self.snapshot["members"])]
            self.log = []
            self.add(saved["entries"])


raft.main(Wrong)
