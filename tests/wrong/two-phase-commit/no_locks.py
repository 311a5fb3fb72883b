# test: votes-many  whoever wants an account gets it
# next: are both accounts locked
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def begin_waiting(self):
        while self.waiting:
            self.ask_for_votes(self.waiting.pop(0))

    def is_free(self, number, changes):
        return True


main(Wrong)
