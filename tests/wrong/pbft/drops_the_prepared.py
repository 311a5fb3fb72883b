# test: view-prepared  who wants another primary does not tell it what was prepared
# next: was the latest prepared request carried over
# rule: 23
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def claims(self):
        return []


main(Wrong)
