# test: storm  an idle replica answers with its highest QC, not that of its latest commit
# next: QC of its latest commit
# rule: 25
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def on_new_view(self, msg):
        self.commit_qc = self.high_qc
        super().on_new_view(msg)


main(Wrong)
