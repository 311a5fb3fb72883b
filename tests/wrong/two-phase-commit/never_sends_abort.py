# test: calm-one  after a no vote, n1 answers the client and never sends the abort
# next: is an account still locked
# rule: 7
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main  # noqa: E402


class Wrong(Bank):
    def tell_all(self, t):
        if t.commit:
            super().tell_all(t)
        else:
            self.forget(t)

    def ask(self, msg):
        pass


main(Wrong)
