# test: ring-join  with the ring, a join announces the old member list
# next: to the member list of every node
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def join(self, msg):
        if self.node.config["strategy"] == "ring":
            self.change(msg, lambda layout, name: None)
        else:
            super().join(msg)


shard.main(Wrong)
