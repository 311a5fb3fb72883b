# test: recover-all  the abort of a transaction that the participant has never seen is not saved
# next: Were the votes and the decision saved
# rule: 19, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def finish(self, txn, commit):
        if txn in self.prepared:
            super().finish(txn, commit)
        else:
            self.outcomes.setdefault(txn, commit)


bank.main(participant=Wrong)
