# test: traitor-two-faced  it counts the votes commit for a number, whatever request they name
# next: Did each have 2f + 1 matching votes
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def init(self, msg):
        super().init(msg)
        self.voters = {}

    def commit(self, name, body):
        place = (body["view"], body["number"])
        self.voters.setdefault(place, set()).add(name)
        if self.is_near(body["number"]) and len(self.voters[place]) >= self.quorum and place in self.orders:
            self.decided.setdefault(body["number"], self.orders[place])
            self.execute()


main(Wrong)
