# test: terminate-abort  a backup commits if all participants voted yes
# next: had received no precommit
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def terminate(self, txn, states):
        self.announce(txn, bank.ABORTED not in states.values())


bank.main(participant=Wrong)
