# test: orset-rounds  a merge keeps every tag of an element that both replicas have
# next: what stops a merge from bringing them back
# source: https://github.com/basho/riak_dt/pull/82  rule 16
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import TYPES, ORSet, main


class Wrong(ORSet):
    def merge(self, state):
        mine = {tag: element for tag, element in self.adds.items() if tag not in self.tombstones}
        theirs = {tag: element for tag, element in state["adds"].items() if tag not in state["tombstones"]}
        common = set(mine.values()) & set(theirs.values())
        super().merge(state)
        self.tombstones -= {tag for tag, element in {**mine, **theirs}.items() if element in common}


TYPES["or-set"] = Wrong
main()
