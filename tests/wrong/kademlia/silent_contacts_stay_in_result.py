# test: lookup-crash  a lookup returns contacts that never answered
# next: Does a candidate that times out leave the result
# source: https://github.com/libp2p/js-libp2p/pull/3537  rule 10
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
import kademlia


class Lookup(kademlia.Lookup):
    def on_failure(self, name):
        self.replied.add(name)
        self.advance()


class Wrong(kademlia.Kademlia):
    lookup_class = Lookup


kademlia.main(Wrong)
