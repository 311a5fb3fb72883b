# test: read-leader-cut  a candidate counts votes from its earlier elections
# next: only granted votes from the current term
# source: https://github.com/andreev-io/little-raft/issues/44  rule 7
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def on_vote(self, src, body):
        super().on_vote(src, dict(body, term=self.term))


raft_kv.main(Wrong)
