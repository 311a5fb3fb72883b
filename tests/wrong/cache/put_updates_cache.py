# test: race-order  a put stores its value in the cache
# next: should only delete the entry
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def invalidate(self, put):
        key = put["body"]["key"]
        server = self.server_for(key)

        def update(reply):
            self.fill(key, put["body"]["value"], server, reply["body"].get("token"))
            self.node.reply(put, {"type": "put_ok"})

        self.node.rpc(server, {"type": "invalidate", "key": key},
                      lambda reply: self.node.rpc(server, {"type": "lookup", "key": key}, update))


main(web=Wrong)
