# test: ring-even  a transfer is cut after 128 keys
# next: transfer
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def take(self, msg):
        msg["body"]["part"] = dict(list(msg["body"]["part"].items())[:128])
        super().take(msg)

    def save(self):  # this test has no crashes
        pass


main(Wrong)
