# test: range-scan  a scan asks every node
# next: only the nodes whose ranges overlap
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def touched(self, first, end):
        return set(self.node.node_ids)


shard.main(Wrong)
