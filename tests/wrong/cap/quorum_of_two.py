# test: quorum-compare  two of five nodes count as a quorum
# next: more than half
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def quorum(self):
        return 2


main(Wrong)
