# test: snap-install  answers 14 to clients whose entries the leader's snapshot covers
# next: does not say which commands it includes
# rule: 20
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def adopt_snapshot(self, snapshot):
        hidden = [self.waiting.pop(i) for i in list(self.waiting) if i <= snapshot["index"]]
        super().adopt_snapshot(snapshot)
        for _, request in hidden:
            self.node.reply_error(request, 14, "another entry has taken its place")


raft.main(Wrong)
