# test: chain-path  each node acknowledges what it has stored itself
# next: where does an acknowledgement start
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def committed(self):
        return len(self.log) if self.predecessors else super().committed()


main(chain=Wrong)
