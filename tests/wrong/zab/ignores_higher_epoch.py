# test: sync-wait  a leader stays in office although a follower has accepted a higher epoch
# next: proposed a higher epoch
# rule: 3, 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Leader):
    def on_follower_info(self, msg):
        if not self.is_discovered() or msg["body"]["accepted_epoch"] <= self.epoch:
            super().on_follower_info(msg)


zab.main(leader=Wrong)
