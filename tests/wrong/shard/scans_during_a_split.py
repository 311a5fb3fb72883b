# test: range-scan  answers its part of a scan from the keys that it has, even while a range is moving
# next: a range was moving
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def part_of_scan(self, first, end, number):
        keys = [key for key in self.table if first <= key < end]
        return {"type": "scan_ok", "keys": [key for key in keys if self.is_mine(key)]}


shard.main(Wrong)
