# test: orset-network  a remove forgets the tags, so a merge restores them
# next: bringing them back
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import ORSet, main


class Wrong(ORSet):
    def remove(self, element):
        self.adds = {tag: added for tag, added in self.adds.items() if added != element}


main(Wrong)
