# test: eject-errors  the count passes 3, so a host that stays faulty is ejected only once
# next: ejected a second time
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def record(self, host, succeeded):
        host.failures = 0 if succeeded else host.failures + 1
        if host.failures == 3:
            host.ejected_until = self.node.now() + 1000


main(sidecar=Wrong)
