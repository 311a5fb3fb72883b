# test: storm  a transfer from an earlier epoch is applied if its sender is awaited again
# next: old message overwrite a newer value
# rule: 1, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def take(self, msg):
        msg["body"]["number"] = max(msg["body"]["number"], self.map["number"])
        super().take(msg)


main(Wrong)
