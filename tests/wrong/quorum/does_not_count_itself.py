# test: siblings-crash  it waits for w other nodes
# next: count itself
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def on_init(self, msg):
        super().on_init(msg)
        self.w += 1


main(Wrong)
