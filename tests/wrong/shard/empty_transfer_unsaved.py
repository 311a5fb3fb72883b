# test: storm  an empty transfer is acknowledged, but not saved
# next: even if no key moved
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def take(self, msg):
        save = self.save
        if not msg["body"]["part"]:
            self.save = lambda: None
        super().take(msg)
        self.save = save


main(Wrong)
