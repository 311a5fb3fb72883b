# test: canary-split  one random number decides for the canary and chooses the host
# next: independent of that decision
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    draw = None

    def goes_to_canary(self, percent):
        self.draw = self.node.random(100)
        return self.draw < percent

    def weighted(self, hosts, key):
        if "canary" not in self.config:
            return super().weighted(hosts, key)
        weights = self.config["hosts"]
        tickets = [host for host in hosts for _ in range(weights[host.name])]
        return tickets[self.draw * len(tickets) // 100]


main(Wrong)
