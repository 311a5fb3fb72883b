# test: recover-all  a recovering participant stops asking after half a minute
# next: keep asking all other nodes
# rule: 14, 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def recover(self, txn):
        self.until = self.node.now() + 30000
        super().recover(txn)

    def ask_outcome(self, txn):
        if self.node.now() < self.until:
            super().ask_outcome(txn)


bank.main(participant=Wrong)
