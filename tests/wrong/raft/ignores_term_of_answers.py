# test: elect-again  a leader does not look for a higher term in the answers to its append_entries
# next: step down when it sees a higher term
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft"))
import paper


class Wrong(paper.Paper):
    def ask(self, peer, question, on_answer):
        term = self.term

        def handle(answer):
            if self.is_answer(answer, question["type"] + "_ok") and answer["body"]["term"] == self.term == term:
                on_answer(answer["body"])
        self.node.rpc(peer, dict(question, term=term, leader_id=self.node.node_id), handle, paper.raft.RPC_MS)


paper.raft.main(Wrong)
