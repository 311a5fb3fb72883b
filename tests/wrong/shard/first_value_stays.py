# test: hash-one  a put changes nothing when the key has a value
# next: overwrites an existing value
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def write(self, body):
        return {"type": "put_ok"} if body["key"] in self.table else super().write(body)


shard.main(Wrong)
