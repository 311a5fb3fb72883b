# test: persist-figure-8  after a restart all that is in its log counts as committed
# next: received nothing from a node since it started
# rule: 28, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def start(self, msg):
        super().start(msg)
        if self.last_index() > self.commit:
            self.set_commit(self.last_index())


raft.main(Wrong)
