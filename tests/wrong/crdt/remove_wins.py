# test: orset-rounds  a remove also cancels concurrent adds
# next: Without knowing of that add
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import ORSet, main


class Wrong(ORSet):
    def add(self, element):
        """Undoes the removes that this node has seen."""
        super().add(element)
        self.tombstones.update([f"undo {tag}" for tag in self.tombstones if tag.startswith(f"{element}/")])

    def remove(self, element):
        self.counter += 1
        self.tombstones.add(f"{element}/{self.node.node_id}.{self.counter}")

    def value(self):
        removed = {tag.split("/")[0] for tag in self.tombstones if f"undo {tag}" not in self.tombstones}
        return sorted({element for element in self.adds.values() if str(element) not in removed})


main(Wrong)
