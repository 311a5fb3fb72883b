# test: ring-skip  a token is not resent when the successor is down
# next: where should the token go next
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Ring, main


class Wrong(Ring):
    def skip(self, crashed, kind, owner, distance):
        pass


main(ring=Wrong)
