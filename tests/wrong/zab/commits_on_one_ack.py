# test: broadcast-order  one follower is enough to commit
# next: wait for a quorum
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Leader):
    def quorum_zxid(self):
        return sorted(self.acked.values())[-2]


zab.main(leader=Wrong)
