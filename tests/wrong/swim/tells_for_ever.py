# test: gossip-32  news is never old
# next: updates that every node received long ago
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def news(self, to):
        return self.known


main(Wrong)
