# test: outage-partition  a cached value stays until it is invalidated
# next: does every entry expire
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    def has_expired(self, entry):
        return not entry.is_filled and super().has_expired(entry)


main(Wrong)
