# test: outage-gutter  a put waits until the gutter has acknowledged an invalidation
# next: put needs only the store
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def invalidate(self, put):
        def answered(reply):
            (self.invalidate if reply["body"]["type"] == "error" else super(Wrong, self).invalidate)(put)
        self.node.rpc(self.gutter, {"type": "invalidate", "key": put["body"]["key"]}, answered, 300)


main(web=Wrong)
