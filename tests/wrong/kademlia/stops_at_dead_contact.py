# test: lookup-crash  a lookup ends at its first timeout
# next: continue with the next candidate
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, Lookup, main


class Wrong(Kademlia):
    class lookup_class(Lookup):
        def on_failure(self, name):
            self.failed = set(self.candidates) - self.replied
            self.finish()


main(Wrong)
