# test: outage-late  a read that times out counts as a missing key
# next: take a timeout for a missing key
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import KEY_MISSING, WebServer, main


class Wrong(WebServer):
    def on_read(self, get, lease, reply):
        super().on_read(get, lease, {**reply, "code": KEY_MISSING})


main(web=Wrong)
