# test: recover-all  n1 answers abort when it has no record
# next: must not presume abort
# rule: 18, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Coordinator):
    def state_of(self, txn):
        return bank.ABORTED if super().state_of(txn) == bank.RECOVERING else super().state_of(txn)


bank.main(coordinator=Wrong)
