# test: outage-gutter  a cache server reloads its entries after a restart
# next: Does a cache server save its entries
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, Entry, main


class Wrong(CacheServer):
    def __init__(self, node):
        super().__init__(node)
        for key, leased_at, value in node.load("entries") or []:
            entry = self.entries[key] = Entry(0, leased_at)
            entry.is_filled, entry.value = True, value

    def on_fill(self, msg):
        super().on_fill(msg)
        self.node.save("entries", [[key, e.leased_at, e.value] for key, e in self.entries.items() if e.is_filled])


main(Wrong)
