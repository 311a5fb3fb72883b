# test: gossip-32  each node tells each piece of news once
# next: forwarded often enough
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def repeats(self):
        return 1


main(Wrong)
