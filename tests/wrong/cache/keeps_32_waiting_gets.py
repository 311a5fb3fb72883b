# test: herd-miss  only 32 gets can wait for a lease
# next: every waiting get ask again
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def retry_later(self, get, server):
        if len(self.waiting) < 32:
            super().retry_later(get, server)


main(web=Wrong)
