# test: bully-cost  each challenge starts another election
# next: already in one
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def join_election(self):
        self.start_election()


main(bully=Wrong)
