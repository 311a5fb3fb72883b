# test: race-fill  an invalidation skips an expired lease, whose token a fill can still use
# next: stale fill
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CacheServer, main  # noqa: E402


class Wrong(CacheServer):
    def on_invalidate(self, msg):
        entry = self.entries.get(msg["body"]["key"])
        if entry and self.has_expired(entry):
            self.node.reply(msg, {"type": "invalidate_ok"})
        else:
            super().on_invalidate(msg)


main(cache=Wrong)
