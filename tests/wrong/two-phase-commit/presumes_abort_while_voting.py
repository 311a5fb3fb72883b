# test: storm  n1 presumes an abort while it is still collecting votes
# next: act on the same decision
# source: https://github.com/citusdata/citus/issues/1030  rule 4
# rule: 19, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
import two_phase_commit


class Wrong(two_phase_commit.Bank):
    def ask(self, msg):
        number = msg["body"]["number"]
        if number not in self.active or not self.active[number].commit:
            self.node.send(msg["src"], {"type": "decide", "number": number, "commit": False})


two_phase_commit.main(Wrong)
