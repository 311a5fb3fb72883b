# test: race-fill  a fill is accepted even after an invalidation
# next: stale fill after an invalidation
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import Entry, CacheServer, main


class Wrong(CacheServer):
    def holds_lease(self, key, token):
        self.entries.setdefault(key, Entry(token, self.node.now()))
        return True


main(Wrong)
