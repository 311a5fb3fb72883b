# test: hash-join  join is acknowledged and ignored
# next: to the member list of every node
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def join(self, msg):
        self.node.reply(msg, {"type": "join_ok"})


shard.main(Wrong)
