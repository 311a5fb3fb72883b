# test: storm  a head that becomes the only node still waits for its old successor
# next: its current neighbours
# rule: 24, 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def committed(self):
        return max(self.acked.values(), default=0) if self.is_leader else super().committed()


main(chain=Wrong)
