# test: coordinator-gone  n1 answers abort while it is still collecting votes
# next: act on the same decision
# rule: 19, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def ask(self, msg):
        t = self.active.get(msg["body"]["number"])
        if not t or not t.commit:
            self.node.send(msg["src"], {"type": "decide", "number": msg["body"]["number"], "commit": False})


main(Wrong)
