# test: storm  a prospective leader counts an ack_epoch for an epoch that it proposed earlier
# next: only for this epoch
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Leader):
    def on_ack_epoch(self, msg):
        if self.epoch:
            super().on_ack_epoch(dict(msg, body=dict(msg["body"], epoch=self.epoch)))


zab.main(leader=Wrong)
