# test: canary-split  the canary is treated as one more host
# next: between the canary and the other hosts
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def goes_to_canary(self, percent):
        return percent > 0 and self.node.random(len(self.config["hosts"]) + 1) == 0


main(sidecar=Wrong)
