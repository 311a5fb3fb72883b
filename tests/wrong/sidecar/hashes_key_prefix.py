# test: balance-ring  only the first 64 characters of a key are hashed
# next: hash the whole key
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def ring_hash(self, hosts, key):
        return super().ring_hash(hosts, key[:64])


main(Wrong)
