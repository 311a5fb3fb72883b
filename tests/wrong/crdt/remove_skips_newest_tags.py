# test: storm  a remove misses other nodes' tags that arrived with the latest merge
# next: from every node
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import TYPES, ORSet, main


class Wrong(ORSet):
    recent = frozenset()

    def merge(self, state):
        self.recent = set(state["adds"]) - set(self.adds)
        super().merge(state)

    def remove(self, element):
        self.tombstones.update(tag for tag, added in self.adds.items() if added == element and tag not in self.recent)


TYPES["or-set"] = Wrong
main()
