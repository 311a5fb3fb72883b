"""A cache server sends a hit straight to the client, and then tells the web server that it has."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
import cache


class Cache(cache.CacheServer):
    def on_lookup(self, msg):
        entry = self.entries.get(msg["body"]["key"])
        if entry is None or self.has_expired(entry) or not entry.is_filled:
            return super().on_lookup(msg)
        self.node.reply(msg["body"]["get"], {"type": "get_ok", "value": entry.value})
        self.node.reply(msg, {"type": "served"})


class Web(cache.WebServer):
    def look_up(self, get, server):
        def answered(reply):
            if reply["body"]["type"] != "served":
                self.on_looked_up(get, server, reply["body"])
        self.node.rpc(server, {"type": "lookup", "key": get["body"]["key"], "get": get}, answered,
                      cache.CACHE_TIMEOUT_MS)


cache.main(Cache, Web)
