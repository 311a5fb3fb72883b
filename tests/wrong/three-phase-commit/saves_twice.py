# test: recover-participant  a decision saves the file with the outcome, and then with the balances
# next: in one write
# rule: 19, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
from three_phase_commit import Participant, main


class Wrong(Participant):
    def finish(self, txn, commit):
        if txn in self.prepared:
            others = {other: record for other, record in self.prepared.items() if other != txn}
            outcomes = {**self.outcomes, txn: commit}
            self.node.save("bank", {"balances": self.balances, "prepared": others, "outcomes": outcomes})
        super().finish(txn, commit)


main(participant=Wrong)
