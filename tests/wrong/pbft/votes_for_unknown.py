# test: traitor-made-up  it votes for a request that no client has sent it
# next: has received a client request
# rule: 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_acceptable(self, number, digest):
        return number >= self.first and digest == self.carried.get(number, digest)


main(Wrong)
