# test: sync-failover  a leader lays its history over the speculative state of its previous epoch
# next: kept from an earlier leadership
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab

previous = {}


class Wrong(zab.Leader):
    def establish(self):
        global previous
        super().establish()
        previous = self.speculative.data = {**previous, **self.speculative.data}


zab.main(leader=Wrong)
