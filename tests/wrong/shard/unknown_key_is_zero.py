# test: hash-four  a key that nobody has put has the value 0
# next: return error 20 for a missing key
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def read(self, body):
        return {"type": "get_ok", "value": self.table.get(body["key"], 0)}


shard.main(Wrong)
