# test: terminate-commit  a backup commits as soon as one participant is precommitted
# next: had received no precommit
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def precommit(self, txn, uncertain):
        self.announce(txn, True)


bank.main(participant=Wrong)
