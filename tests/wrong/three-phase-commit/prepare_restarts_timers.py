# test: recover-all  any prepare restarts the timers of all undecided transactions
# next: postpone the timer
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def on_prepare(self, msg):
        for txn in filter(self.is_operational, self.prepared):
            self.watch_coordinator(txn)
        super().on_prepare(msg)


bank.main(participant=Wrong)
