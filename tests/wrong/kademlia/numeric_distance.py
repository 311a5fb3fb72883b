# test: lookup-16  contacts are sorted by the difference of IDs
# next: not the difference
# rule: 9, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def closest(self, contacts, target):
        return dict(sorted(contacts.items(), key=lambda contact: abs(contact[1] - target))[:4])


main(Wrong)
