# test: balance-weighted  an update does not change the weight of a known host
# next: changed only the weights
# rule: 8, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def on_update(self, msg):
        known = self.config.get("hosts", {})
        msg["body"]["hosts"] = {name: known.get(name, weight) for name, weight in msg["body"]["hosts"].items()}
        super().on_update(msg)


main(Wrong)
