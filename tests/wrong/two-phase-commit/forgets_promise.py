# test: participant  a promise stands in memory only
# next: saved before they were sent
# rule: 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def promise(self, number, changes):
        self.promised[number] = changes
        self.wait_for_decision(number)


main(Wrong)
