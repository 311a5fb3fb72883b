# test: calm-one  a transfer within one node needs no funds
# next: also when it stores both accounts
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def prepare(self, msg):
        changes = msg["body"]["changes"]
        if sum(changes.values()) == 0 and self.is_free(msg["body"]["number"], changes):
            self.promise(msg["body"]["number"], changes)
        super().prepare(msg)


main(Wrong)
