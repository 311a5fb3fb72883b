# test: votes-loss  a late vote counts for whichever transfer waits for that node
# next: only the votes on this transfer
# rule: 11, 4 then 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wake_coordinator(self):
        super().wake_coordinator()
        self.node.on("prepare_ok", self.late_vote)

    def late_vote(self, msg):
        for t in list(self.active.values()):
            if t.commit is None and set(t.parts.get(msg["src"], ())) == set(msg["body"]["balances"]):
                t.votes[msg["src"]] = msg["body"]
                self.count_votes(t)


main(Wrong)
