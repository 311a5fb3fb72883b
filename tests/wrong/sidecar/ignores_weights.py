# test: balance-weighted  every host is equally likely
# next: in proportion to its weight
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def weighted(self, hosts, key):
        return hosts[self.node.random(len(hosts))]


main(sidecar=Wrong)
