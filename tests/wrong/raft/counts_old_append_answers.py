# test: log-again  a leader counts an answer to what it had sent in an earlier term
# next: ignore replies to requests from earlier terms
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft

PATIENCE_MS = 60000   # like a node that has a handler for answers, and no rpc


class Wrong(raft.Raft):
    def ask(self, peer, question, on_answer):
        def handle(answer):
            if self.is_answer(answer, question["type"] + "_ok"):
                self.on_higher_term(answer["body"]["term"])
                if self.role == "leader" and (answer["body"].get("success") or term == self.term):
                    self.followers[peer].answered = self.node.now()
                    on_answer(answer["body"])
        term = self.term
        self.node.rpc(peer, dict(question, term=term, leader_id=self.node.node_id), handle, PATIENCE_MS)


raft.main(Wrong)
