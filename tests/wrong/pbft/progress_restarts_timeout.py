# test: view-halves  executing a request restarts the timeout of all others
# next: must not restart its timeout
# rule: 20
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def run(self, digest, msg):
        super().run(digest, msg)
        self.waiting = {digest: self.node.now() for digest in self.waiting}


main(Wrong)
