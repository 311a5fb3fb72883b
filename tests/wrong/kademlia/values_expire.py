# test: store-get  a value expires after a minute
# next: remove a stored key
# rule: 18, 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def keep(self, key, value):
        super().keep(key, value)
        self.node.timer(f"expire {key}", 60000, lambda: self.values.pop(key))


main(Wrong)
