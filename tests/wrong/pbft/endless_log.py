# test: traitor-made-up  it votes for numbers however far ahead
# next: above its high watermark
# rule: 18
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_near(self, number):
        return self.stable["number"] < number


main(Wrong)
