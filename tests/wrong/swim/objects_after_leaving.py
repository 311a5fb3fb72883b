# test: join-again  who has left still says that it lives
# next: does the right one win
# rule: 22
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import ALIVE, Swim, main


class Wrong(Swim):
    def leave(self, msg):
        super().leave(msg)
        self.known[self.me] = [self.known[self.me][0], ALIVE]


main(Wrong)
