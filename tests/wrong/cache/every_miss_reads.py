# test: herd-miss  every miss gets a lease and reads the store
# next: every miss reach the store
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    def lease_is_taken(self, msg, key):
        self.grant_lease(msg, key)


main(Wrong)
