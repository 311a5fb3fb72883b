# test: calm-read  a read shows only what the first node has answered
# next: wait for all six replies
# rule: 4, 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def answer(self, t):
        for vote in list(t.votes.values())[1:]:
            vote["balances"] = dict.fromkeys(vote["balances"], 0)
        super().answer(t)


main(Wrong)
