# test: coordinator-back  every yes vote restarts the one timer that asks n1
# next: postpone the timer
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import ASK_MS, COORDINATOR, Bank, main


class Wrong(Bank):
    def wait_for_decision(self, _):
        self.node.timer("ask", ASK_MS, self.ask_about_all)

    def ask_about_all(self):
        for number in self.promised:
            self.node.send(COORDINATOR, {"type": "ask", "number": number})
            self.wait_for_decision(number)


main(Wrong)
