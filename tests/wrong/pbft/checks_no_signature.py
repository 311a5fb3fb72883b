# test: traitor-unsigned  it does not look at the signature of a message
# next: verify the signature of every incoming message
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def hear(self, msg):
        if msg["src"] in self.names:
            getattr(self, msg["body"]["type"])(msg["src"], msg["body"])


main(Wrong)
