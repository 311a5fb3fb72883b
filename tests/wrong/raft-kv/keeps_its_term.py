# test: read-crash  a follower accepts entries without adopting the leader's term
# next: including append_entries
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def from_peer(self, handler):
        checked = super().from_peer(handler)

        def unchecked(msg):
            if handler == self.on_append_entries and self.role == "follower" and msg["body"]["term"] > self.term:
                handler(msg["src"], msg["body"])
            else:
                checked(msg)
        return unchecked


raft_kv.main(Wrong)
