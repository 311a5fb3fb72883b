# test: recover-all  n1 says that it is recovering while it still collects votes
# next: while it still collects votes
# rule: 18, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Coordinator):
    def state_of(self, txn):
        return bank.COMMITTED if txn in self.committed else bank.RECOVERING


bank.main(coordinator=Wrong)
