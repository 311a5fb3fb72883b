# test: storm  new_view messages for earlier views count towards a TC
# next: for one view
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
import hotstuff


class Wrong(hotstuff.Replica):
    def collect(self, block, body):
        if body["type"] == "new_view":
            self.signatures["new_view", block] = self.signatures.setdefault(("new_view", None), {})
        super().collect(block, body)


hotstuff.main(Wrong)
