# test: recover-all  a restarted participant goes on as if it had been up
# next: may have missed a decision
# rule: 18, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def recover(self, txn):
        self.set_state(txn, bank.UNCERTAIN)
        self.watch_coordinator(txn)


bank.main(participant=Wrong)
