# test: lookup-64  a new node introduces itself only to via
# next: look up its own ID
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def bootstrap(self, msg, reply):
        self.node.reply(msg, {"type": "join_ok"})


main(Wrong)
