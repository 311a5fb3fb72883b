# test: outage-late  an entry's TTL starts when the fill arrives
# next: not from its fill
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    def on_fill(self, msg):
        super().on_fill(msg)
        if self.holds_lease(msg["body"]["key"], msg["body"]["token"]):
            self.entries[msg["body"]["key"]].leased_at = self.node.now()


main(Wrong)
