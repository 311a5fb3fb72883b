# test: lookup-16  a lookup ends when the closest candidate has replied
# next: until the k closest candidates have all replied
# rule: 10, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, Lookup, main


class Wrong(Kademlia):
    class lookup_class(Lookup):
        def is_complete(self, closest):
            return next(iter(closest)) in self.replied


main(Wrong)
