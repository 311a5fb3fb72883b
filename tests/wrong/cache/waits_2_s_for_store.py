# test: outage-late  a web server gives up on the store after 2 s
# next: wait 4 s
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    def read_store(self, get, lease):
        self.node.rpc("lin-kv", {"type": "read", "key": get["body"]["key"]},
                      lambda reply: self.on_read(get, lease, reply["body"]), 2000)


main(web=Wrong)
