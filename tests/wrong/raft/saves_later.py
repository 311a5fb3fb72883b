# test: persist-all  the log is written every 200 ms, after the answers
# next: saved before a follower acknowledges them
# rule: 27
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_log(self, first):
        self.node.timer("disk", 200, lambda: super(Wrong, self).save_log(0))


raft.main(Wrong)
