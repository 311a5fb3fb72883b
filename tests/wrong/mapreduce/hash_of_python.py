# test: many-count  hash() gives another number in each process: workers do not agree where a word belongs
# next: to the same partition
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    """On sim all processes get the same hash(): there the node's name stands for the difference."""
    def share_of(self, word, shares):
        return hash((word, self.node.node_id)) % shares


main(Wrong)
