# test: storm  a restarted node never learns its incarnation while it is alive
# next: outrank
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import ALIVE, Swim, main


class Wrong(Swim):
    def learn(self, news):
        super().learn({name: what for name, what in news.items() if name != self.me or what[1] != ALIVE})


main(Wrong)
