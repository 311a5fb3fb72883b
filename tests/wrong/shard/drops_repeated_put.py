# test: hash-four  a put with an earlier key and value is taken for a duplicate
# next: -
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    applied = set()

    def write(self, body):
        if (body["key"], body["value"]) in self.applied:
            return {"type": "put_ok"}
        self.applied.add((body["key"], body["value"]))
        return super().write(body)


main(Wrong)
