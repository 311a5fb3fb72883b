# test: bully-cost  IDs are compared as strings
# next: how do you compare IDs
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def outranks(self, a, b):
        return a > b


main(bully=Wrong)
