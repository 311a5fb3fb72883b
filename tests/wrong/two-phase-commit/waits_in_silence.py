# test: coordinator-back  who has promised waits for n1 and never asks
# next: in doubt keep asking n1
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wait_for_decision(self, number):
        pass


main(Wrong)
