# test: storm  while it waits for a view, it enters a lower one
# next: or return to it
# rule: 22
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def new_view(self, name, body):
        if not self.active and self.is_justified(body):
            self.view = min(self.view, body["view"])
        super().new_view(name, body)


main(Wrong)
