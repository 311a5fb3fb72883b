# test: churn-crash  republishing stores at only three nodes
# next: republish each of its keys
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def republish(self):
        for key, value in self.values.items():
            self.lookup(key, lambda found, key=key, value=value:
                        self.store_at(list(found.closest())[:3], key, value, lambda copies: None))


main(Wrong)
