# test: canary-split  the canary is ejected like any host
# next: does the canary keep its share
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def goes_to_canary(self, percent):
        return super().goes_to_canary(percent) and not self.is_ejected(self.hosts[next(iter(self.config["canary"]))])


main(sidecar=Wrong)
