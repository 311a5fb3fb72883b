# test: orset-rounds  a tombstone for a tag that has not arrived yet is ignored
# next: bringing them back
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import ORSet, main


class Wrong(ORSet):
    def state(self):
        live = {tag: element for tag, element in self.adds.items() if tag not in self.tombstones}
        return {**super().state(), "adds": live}

    def merge(self, state):
        super().merge({**state, "tombstones": [tag for tag in state["tombstones"] if tag in self.adds]})


main(Wrong)
