# test: traitor-twice  it votes for a second order at a number, too
# next: a second pre_prepare
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def pre_prepare(self, name, body):
        place = (body["view"], body["number"])
        if name == self.primary(body["view"]) and self.orders.pop(place, None) != body["digest"]:
            self.said.discard(("prepare", *place))
        super().pre_prepare(name, body)


main(Wrong)
