# test: storm  executing any sequence number restarts the timeout of all requests
# next: must not restart it
# rule: 20
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def execute(self):
        before = self.executed
        super().execute()
        if self.executed > before:
            self.waiting = {digest: self.node.now() for digest in self.waiting}


main(Wrong)
