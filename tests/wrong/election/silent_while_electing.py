# test: bully-elect  a node in an election does not answer challenges
# next: even during its own election
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def on_election(self, msg):
        if not self.electing:
            super().on_election(msg)


main(bully=Wrong)
