# test: persist-vote  a leader does not save the term of the reply that deposes it
# next: save its term whenever it changes
# rule: 26
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Wrong(raft.Raft):
    forgets = False

    def is_answer(self, answer, kind):
        self.forgets = kind == "append_entries_ok" and answer["body"].get("term", 0) > self.term
        return super().is_answer(answer, kind)

    def save_term_and_vote(self):
        if not self.forgets:
            super().save_term_and_vote()
        self.forgets = False


raft.main(Wrong)
