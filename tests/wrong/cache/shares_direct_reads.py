# test: outage-late  gets that can reach no cache share one read of the store
# next: share a read
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    sharing = {}

    def read_store(self, get, lease):
        gets = [] if lease else self.sharing.setdefault(get["body"]["key"], [])
        gets.append(get)
        if len(gets) == 1:
            super().read_store(get, lease)

    def on_read(self, get, lease, reply):
        for waiting in [get] if lease else self.sharing.pop(get["body"]["key"]):
            super().on_read(waiting, lease, reply)


main(web=Wrong)
