# test: coordinator-gone  who has promised and hears nothing for two seconds aborts
# next: act on the same decision
# rule: 19, 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wait_for_decision(self, number):
        self.node.timer("patience %d" % number, 2000, lambda: self.decide_alone(number))

    def decide_alone(self, number):
        if number in self.promised:
            self.decide({"src": "n1", "body": {"number": number, "commit": False}})


main(Wrong)
