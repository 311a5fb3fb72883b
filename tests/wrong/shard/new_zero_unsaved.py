# test: directory  a put of 0 to a new key counts as no change, and is not saved
# next: tell 0 from a missing key
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main  # noqa: E402


class Wrong(Shard):
    def write(self, body):
        if self.table.get(body["key"], 0) != body["value"]:
            return super().write(body)
        self.table[body["key"]] = body["value"]
        return {"type": "put_ok"}


main(Wrong)
