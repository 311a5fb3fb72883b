# test: race-order  a put invalidates before it writes to the store
# next: after the store has acknowledged
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def write_store(self, put):
        key, write_store = put["body"]["key"], super().write_store
        self.node.rpc(self.server_for(key), {"type": "invalidate", "key": key}, lambda reply: write_store(put))

    def invalidate(self, put):
        self.node.reply(put, {"type": "put_ok"})


main(web=Wrong)
