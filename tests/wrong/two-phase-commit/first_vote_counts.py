# test: calm-one  one yes is enough
# next: act on the same decision
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def count_votes(self, t):
        if t.request["body"]["type"] == "read":
            super().count_votes(t)
        elif t.commit is None:
            self.decide_on(t, all(vote["yes"] for vote in t.votes.values()))
            self.answer(t)


main(Wrong)
