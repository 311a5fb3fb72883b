# test: chain-crash  a restarted node goes back to the first chain
# next: its current neighbours
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def save(self):
        self.node.save("chain", [self.epoch, self.node.node_ids, self.end_of_log()])


main(chain=Wrong)
