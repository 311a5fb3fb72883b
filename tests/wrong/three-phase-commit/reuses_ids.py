# test: terminate-abort  n1 numbers its transactions from 1 after a restart
# next: epoch counter
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Coordinator):
    def next_id(self):
        self.count += 1
        return str(self.count)


bank.main(coordinator=Wrong)
