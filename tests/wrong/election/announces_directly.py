# test: ring-cost  the winner broadcasts instead of using the ring
# next: why was the successor skipped
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Ring, main


class Wrong(Ring):
    def lead(self):
        super().lead()
        for name in self.node.node_ids[:-1]:
            self.node.send(name, {"type": "coordinator", "id": self.node.node_id})


main(ring=Wrong)
