# test: race-order  a put does not wait for its invalidation
# next: wait for the cache server
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def invalidate(self, put):
        key = put["body"]["key"]
        self.node.send(self.server_for(key), {"type": "invalidate", "key": key})
        self.node.reply(put, {"type": "put_ok"})


main(web=Wrong)
