# test: aside-invalidate  a web server skips a put that equals its own last one
# next: the same value before
# rule: 1, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cache/python"))
from cache import WebServer, main


class Wrong(WebServer):
    last = None

    def write_store(self, put):
        last, self.last = self.last, (put["body"]["key"], put["body"]["value"])
        if last == self.last:
            self.node.reply(put, {"type": "put_ok"})
        else:
            super().write_store(put)


main(web=Wrong)
