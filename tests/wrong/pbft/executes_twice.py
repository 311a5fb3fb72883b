# test: traitor-twice  it does not notice that a request has had its number
# next: skip requests that it has already executed
# rule: 17
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def run(self, digest, msg):
        self.last.pop(msg["src"], None)
        super().run(digest, msg)


main(Wrong)
