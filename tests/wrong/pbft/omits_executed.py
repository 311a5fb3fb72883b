# test: view-prepared  a view_change leaves out the requests that its sender has executed
# next: also for requests that it has executed
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def claims(self):
        return [claim for claim in super().claims() if claim["number"] > self.executed]


main(Wrong)
