# test: primary-partition  a node in the minority leaves its clients waiting
# next: times out
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def refuse(self, msg):
        pass


main(Wrong)
