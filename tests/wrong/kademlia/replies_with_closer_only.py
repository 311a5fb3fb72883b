# test: lookup-16  a reply omits the contacts that are farther from the target than this node
# next: take k contacts from all buckets
# source: https://github.com/libp2p/go-libp2p-kad-dht/pull/20  rule 13
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
import kademlia


class Wrong(kademlia.Kademlia):
    replying = False

    def on_peer_request(self, msg):
        self.replying = True
        super().on_peer_request(msg)
        self.replying = False

    def closest(self, contacts, target):
        if self.replying:
            contacts = {name: id for name, id in contacts.items() if id ^ target < self.id ^ target}
        return super().closest(contacts, target)


kademlia.main(Wrong)
