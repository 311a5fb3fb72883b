# test: herd-holder  a lease lasts until its holder fills the entry
# next: Does a lease expire
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    def has_expired(self, entry):
        return entry.is_filled and super().has_expired(entry)


main(Wrong)
