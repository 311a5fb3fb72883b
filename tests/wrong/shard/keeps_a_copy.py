# test: hash-four  who passes a put on keeps the value, too
# next: stored it or never deleted it
# rule: 2, 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def pass_on(self, msg, act):
        if msg["body"]["type"] == "put":
            self.table[msg["body"]["key"]] = msg["body"]["value"]
        super().pass_on(msg, act)


shard.main(Wrong)
