# test: herd-miss  a fill with an old token cancels the current lease
# next: Does a rejected fill
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main


class Wrong(CacheServer):
    def on_fill(self, msg):
        super().on_fill(msg)
        key = msg["body"]["key"]
        if key in self.entries and not self.entries[key].is_filled:
            del self.entries[key]


main(Wrong)
