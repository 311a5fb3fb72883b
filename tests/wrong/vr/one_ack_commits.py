# test: normal-quorum  one prepare_ok commits, whatever the cluster size
# next: wait for a majority
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def acked_by_majority(self):
        return max(self.acked.values(), default=0)


vr.main(Wrong)
