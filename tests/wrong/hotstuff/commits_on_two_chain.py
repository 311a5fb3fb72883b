# test: chain-broken  it commits the block that it locks
# next: QC of the third block
# rule: 9
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def apply_qcs(self):
        super().apply_qcs()
        chain = self.uncommitted_chain(self.high_qc.block) or []
        if len(chain) >= 2 and chain[0].view == chain[1].view + 1:
            self.commit(chain[1:], self.high_qc)
            self.execute()


main(Wrong)
