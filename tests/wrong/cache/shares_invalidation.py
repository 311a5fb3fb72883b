# test: race-order  a put waits for an invalidation of its key that is already in flight
# next: sent no message to a cache server
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import CACHE_TIMEOUT_MS, WebServer, main  # noqa: E402


class Wrong(WebServer):
    in_flight = {}

    def invalidate(self, put):
        key = put["body"]["key"]

        def done(reply):
            for waiting in self.in_flight.pop(key):
                self.node.reply(waiting, {"type": "put_ok"})
        if key not in self.in_flight:
            self.node.rpc(self.server_for(key), {"type": "invalidate", "key": key}, done, CACHE_TIMEOUT_MS)
        self.in_flight.setdefault(key, []).append(put)


main(web=Wrong)
