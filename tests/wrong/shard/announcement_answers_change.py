# test: storm  after a restart, n1 takes the end of its announcement for the end of a waiting change
# next: does the leave wait for its keys
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def changed(self):
        if not self.current and self.changes:
            self.current, _ = self.changes.pop(0)
        super().changed()


main(Wrong)
