# test: view-carried  a backup does not compare the new orders with what is carried over
# next: was the latest prepared request carried over
# rule: 27
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_acceptable(self, number, digest):
        return number >= self.first and (digest == "null" or digest in self.requests)


main(Wrong)
