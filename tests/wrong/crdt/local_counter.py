# test: text-partition  the clock ignores the IDs of other nodes
# next: siblings from all nodes
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import RGA, main


class Wrong(RGA):
    def observe(self, time):
        pass


main(Wrong)
