# test: hash-join  a transfer leaves out keys whose value is 0
# next: did its transfer to the new owner complete
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def take(self, msg):
        msg["body"]["part"] = {key: value for key, value in msg["body"]["part"].items() if value}
        super().take(msg)


main(Wrong)
