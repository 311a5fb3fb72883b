# test: eject-errors  a late success ends an ejection
# next: leave the ejection in place
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def record(self, host, succeeded):
        if succeeded:
            host.ejected_until = 0
        super().record(host, succeeded)


main(sidecar=Wrong)
