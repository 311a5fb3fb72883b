# test: ap-newest  timestamps lack the writer's name
# next: equal timestamps
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def is_newer(self, copy, than):
        return copy.time > than.time


main(Wrong)
