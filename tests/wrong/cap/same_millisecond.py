# test: ap-newest  a second write in the same millisecond is dropped
# next: same millisecond
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def write_time(self):
        return self.node.wall()


main(Wrong)
