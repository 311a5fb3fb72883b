# test: gossip-32  each node finds out by itself
# next: forwarded often enough
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def news(self, to):
        return {name: self.known[name] for name in (self.me, to)}


main(Wrong)
