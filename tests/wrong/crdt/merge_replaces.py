# test: gset-partition  a merge replaces the local set
# next: replaces the set
# rule: 6, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import GSet, main


class Wrong(GSet):
    def merge(self, state):
        self.elements = set(state)


main(Wrong)
