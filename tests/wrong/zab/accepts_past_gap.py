# test: broadcast-order  a follower appends any later proposal
# next: is the next one after its last zxid
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def is_next(self, zxid):
        return True


zab.main(voter=Wrong)
