# test: recover-all  all transactions of a participant share one timer
# next: termination protocol
# rule: 11, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def watch_coordinator(self, txn):
        for other in self.prepared:
            if self.is_operational(other):
                self.node.cancel_timer(other)
        super().watch_coordinator(txn)


bank.main(participant=Wrong)
