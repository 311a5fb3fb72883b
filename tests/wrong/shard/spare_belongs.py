# test: hash-join  all nodes belong from the beginning, whatever the config says
# next: how you handle `spare`
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def init(self, msg):
        self.node.config.pop("spare", None)
        super().init(msg)


shard.main(Wrong)
