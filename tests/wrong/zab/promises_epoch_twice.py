# test: epoch-duel  a follower promises its accepted epoch again, to any leader
# next: strictly greater
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def may_promise(self, epoch, leader):
        return epoch >= self.history.accepted_epoch


zab.main(voter=Wrong)
