# test: partition  a neighbour that has not answered five times in a row is taken for dead
# next: acknowledged this particular value
# rule: 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    silent = {}

    def on_gossip_ok(self, msg):
        self.silent[msg["src"]] = 0
        if msg["src"] in self.unconfirmed:
            super().on_gossip_ok(msg)

    def round(self):
        for name, values in list(self.unconfirmed.items()):
            self.silent[name] = self.silent.get(name, 0) + 1 if values else 0
            if self.silent[name] > 5:
                del self.unconfirmed[name]
        super().round()


neighbours.main(Wrong)
