# test: sync-wait  a leader promises a higher epoch to another candidate, and stays in office
# next: compare the message's epoch with the accepted epoch
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def on_new_epoch(self, msg):
        leader, self.leader = self.leader, msg["src"]
        super().on_new_epoch(msg)
        self.leader = leader


zab.main(voter=Wrong)
