# test: outage-gutter  gets go straight to the store while their cache server is down
# next: The gutter should cache
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def fall_back(self, get, server):
        self.read_store(get, None)


main(web=Wrong)
