# test: storm  the deletion of transferred keys is not saved
# next: never deleted it
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def forget(self, part):
        for key in part:
            del self.table[key]


main(Wrong)
