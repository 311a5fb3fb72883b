# test: aside-missing  a key without a value is never cached
# next: cached null from a miss
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def fill(self, key, value, server, token):
        if value is None:
            self.node.send(server, {"type": "invalidate", "key": key})
        else:
            super().fill(key, value, server, token)


main(web=Wrong)
