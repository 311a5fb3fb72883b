# test: orset-rounds  adding a present element does nothing
# next: even if the element is present
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import ORSet, main


class Wrong(ORSet):
    def add(self, element):
        if element not in self.value():
            super().add(element)


main(Wrong)
