# test: herd-miss  each waiting get restarts the one retry timer
# next: A timer replaces an earlier one
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import RETRY_MS, WebServer, main


class Wrong(WebServer):
    def retry_later(self, get, server):
        self.node.timer("retry", RETRY_MS, self.retry)
        self.waiting.append((get, server))


main(web=Wrong)
