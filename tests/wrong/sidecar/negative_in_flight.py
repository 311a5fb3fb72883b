# test: balance-least  an update resets the counts, and older attempts then lower them
# next: lower a count that the update had reset
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def on_update(self, msg):
        super().on_update(msg)
        for host in self.hosts.values():
            host.in_flight = 0


main(Wrong)
