# test: everything  the vote for another node is saved only together with a new term
# next: save its vote before replying
# rule: 7
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    is_new_term = False

    def from_peer(self, handler):
        checked = super().from_peer(handler)

        def handle(msg):
            self.is_new_term = msg["src"] in self.peers and msg["body"]["term"] > self.term
            checked(msg)
        return handle

    def save_term_and_vote(self):
        if self.is_new_term or self.role == "candidate":
            super().save_term_and_vote()


raft_kv.main(Wrong)
