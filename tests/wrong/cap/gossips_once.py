# test: ap-newest  a write is sent only once
# next: send its copy again
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def gossip_regularly(self):
        pass


main(Wrong)
