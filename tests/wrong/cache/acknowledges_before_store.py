# test: aside-store  a put is acknowledged before the store has it
# next: wait for write_ok
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def write_store(self, put):
        self.node.send("lin-kv", {"type": "write", "key": put["body"]["key"], "value": put["body"]["value"]})
        self.invalidate(put)


main(web=Wrong)
