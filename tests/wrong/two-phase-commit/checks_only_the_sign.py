# test: calm-garbage  compares the amount with 1 without checking that it is a number
# next: n1 exited with status 1
# rule: 9
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main  # noqa: E402


class Wrong(Bank):
    def transfer(self, msg):
        source, target, amount = (msg["body"].get(key) for key in ("from", "to", "amount"))
        if type(source) is not int or type(target) is not int or source == target or amount < 1:
            self.node.reply_error(msg, 12, "invalid transfer")
        else:
            super().transfer(msg)


main(Wrong)
