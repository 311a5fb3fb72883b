# test: range-scan  a scan shows what the node has that was asked
# next: query every node that overlaps the range
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def touched(self, first, end):
        return {self.node.node_id}


shard.main(Wrong)
