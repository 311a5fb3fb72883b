# test: outage-late  a lease that replaces an expired one has the same token
# next: get a new token
# rule: 16, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    def grant_lease(self, msg, key):
        old = self.entries.get(key)
        self.reused = old.token if old else None
        super().grant_lease(msg, key)

    def new_token(self):
        return self.reused or super().new_token()


main(Wrong)
