# test: participant  an abort leaves no record before its prepare, and only a restart makes a node ask
# next: remember an abort
# rule: 11, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def promise(self, number, changes):
        self.promised[number] = changes
        self.save()


main(Wrong)
