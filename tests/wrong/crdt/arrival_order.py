# test: text-partition  siblings are ordered by their arrival
# next: their IDs, or their arrival
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import RGA, main


class Wrong(RGA):
    def sibling_order(self):
        return list(self.words)


main(Wrong)
