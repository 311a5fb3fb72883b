# test: sync-recent  a candidate trusts the election, and compares no ack_epoch with its history
# next: compare each ack_epoch
# rule: 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Leader):
    def is_behind(self, promise):
        return False


zab.main(leader=Wrong)
