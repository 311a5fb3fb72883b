# test: ap-newest  the side with more writes wins, so the newer write is lost
# next: come from the clock
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def write_time(self):
        return self.copies["ap"].time + 1


main(Wrong)
