# test: coordinator-back  what n1 does not know has surely been committed
# next: act on the same decision
# rule: 19, 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def ask(self, msg):
        if msg["body"]["number"] not in self.active:
            self.node.send(msg["src"], {"type": "decide", "number": msg["body"]["number"], "commit": True})


main(Wrong)
