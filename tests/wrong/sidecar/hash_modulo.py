# test: balance-ring  the hash is taken modulo the number of hosts
# next: hash modulo n
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def ring_hash(self, hosts, key):
        return hosts[int(key.split("-")[1]) % len(hosts)]


main(sidecar=Wrong)
