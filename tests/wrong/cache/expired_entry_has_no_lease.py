# test: herd-miss  every lookup of an expired value gets the same lease
# next: or has expired
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    def grant_lease(self, msg, key):
        old = self.entries.get(key)
        if old and old.is_filled:
            self.node.reply(msg, {"type": "miss", "token": old.token})
        else:
            super().grant_lease(msg, key)

    def on_fill(self, msg):
        super().on_fill(msg)
        entry = self.entries.get(msg["body"]["key"])
        if entry and entry.is_filled and self.has_expired(entry):
            del self.entries[msg["body"]["key"]]


main(Wrong)
