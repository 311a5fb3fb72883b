# test: checkpoint-log  the primary orders every request immediately, however old its stable checkpoint is
# next: hold requests back while its window is full
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def order(self):
        for digest in list(self.waiting):
            if self.active and self.primary(self.view) == self.me and digest not in self.ordered:
                self.ordered.add(digest)
                self.next += 1
                self.say("pre_prepare", self.view, self.next - 1, digest)


main(Wrong)
