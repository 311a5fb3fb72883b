# test: storm  only its own timeout makes it request a view change
# next: when f + 1 replicas request one
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def follow(self):
        pass


main(Wrong)
