# test: read-progress  a re-elected leader keeps match_index from its earlier term
# next: reset match_index
# rule: 10, 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def become_leader(self):
        earlier = self.match
        super().become_leader()
        self.match.update(earlier)


raft_kv.main(Wrong)
