# test: coordinator-gone  a second request for a locked account replaces the first
# next: answer all requests that wait
# rule: 10, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def balance(self, msg):
        super().balance(msg)
        self.asked = self.asked[-1:]


main(Wrong)
