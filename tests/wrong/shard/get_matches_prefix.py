# test: storm  a get takes the last stored key that begins with its own
# next: prefix of another
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def read(self, body):
        matches = [key for key in self.table if key.startswith(body["key"])]
        return super().read({"key": max(matches, default=body["key"])})


main(Wrong)
