# test: hash-join  n1 tells the new node alone; the others go on with the old map
# next: the same member list
# rule: 1, 5 then 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard

shard.AGAIN_MS = 100  # who waits for ever need not ask so often


class Wrong(shard.Shard):
    def tell_all(self):
        self.missing = {self.node.node_ids[-1]}
        self.tell(self.node.node_ids[-1])


shard.main(Wrong)
