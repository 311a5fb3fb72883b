# test: outage-garbage  a put without a valid value is rejected, but then stored as 0
# next: return after it has replied
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def on_put(self, put):
        super().on_put(put)
        if type(put["body"].get("value")) is not int:
            self.node.rpc("lin-kv", {"type": "write", "key": put["body"].get("key"), "value": 0}, lambda reply: None)


main(web=Wrong)
