# test: storm  a new leader builds on its own highest QC
# next: learn the QC of every new_view
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def on_new_view(self, msg):
        msg["body"]["qc"] = self.high_qc.encode()
        super().on_new_view(msg)


main(Wrong)
