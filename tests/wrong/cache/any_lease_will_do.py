# test: race-fill  a fill is accepted if the key has a lease, whoever holds it
# next: current lease token
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    def holds_lease(self, key, token):
        return key in self.entries


main(Wrong)
