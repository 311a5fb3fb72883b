# test: snap-install-crash  the answer to a snapshot counts for the newest one, and next_index stays above match_index
# next: the snapshot it actually sent
# rule: 33, 21
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def ask(self, peer, question, on_answer):
        def has_the_newest(body):
            self.on_match(peer, self.sent, self.snapshot["index"])
        super().ask(peer, question, has_the_newest if question["type"] == "install_snapshot" else on_answer)

    def on_append_answer(self, peer, number, prev, last, body):
        if body["success"] or prev > self.followers[peer].match:   # right by itself: such a refusal is an old one
            super().on_append_answer(peer, number, prev, last, body)


raft.main(Wrong)
