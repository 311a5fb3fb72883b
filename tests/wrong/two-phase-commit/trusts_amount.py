# test: calm-garbage  a transfer is carried out as it comes
# next: from an account to itself
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def transfer(self, msg):
        source, target, amount = (msg["body"].get(key, 0) for key in ("from", "to", "amount"))
        self.begin(msg, {str(source): -amount, str(target): amount})


main(Wrong)
