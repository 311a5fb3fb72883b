# test: calm-garbage  a transfer from an account to itself makes money
# next: from an account to itself
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def transfer(self, msg):
        source, target, amount = (msg["body"].get(key) for key in ("from", "to", "amount"))
        if type(source) is int and source == target and type(amount) is int:
            self.begin(msg, {str(source): amount})
        else:
            super().transfer(msg)


main(Wrong)
