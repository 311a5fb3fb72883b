# test: hash-garbage  a request without a key gets no reply
# next: handler check each field
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def serve(self, msg, act):
        if type(msg["body"].get("key")) is str:
            super().serve(msg, act)


main(Wrong)
