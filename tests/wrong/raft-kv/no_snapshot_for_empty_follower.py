# test: storm  a follower with an empty log is sent the compacted log from index 1
# next: the index just before the first entry
# source: https://github.com/lerna-stack/akka-entity-replication/issues/105  rule 19
# rule: 19 then 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def send_snapshot(self, peer):
        if self.next[peer] > 1:
            super().send_snapshot(peer)
            return
        self.node.send(peer, {"type": "append_entries", "term": self.term, "prev_log_index": 0, "prev_log_term": 0,
                              "entries": self.log, "leader_commit": self.commit})


raft_kv.main(Wrong)
