# test: terminate-commit  on a timeout, each participant decides from its own state
# next: act on the same decision
# rule: 4, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def take_over(self, txn):
        self.finish(txn, self.states[txn] == bank.PRECOMMITTED)


bank.main(participant=Wrong)
