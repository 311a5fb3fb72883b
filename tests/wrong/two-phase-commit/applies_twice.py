# test: votes-loss  a decision that comes again is carried out again
# next: exactly once
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def promise(self, number, changes):
        super().promise(number, changes)
        self.known = {**getattr(self, "known", {}), number: changes}

    def decide(self, msg):
        number = msg["body"]["number"]
        self.promised[number] = self.known.get(number, {})
        super().decide(msg)


main(Wrong)
