# test: partition  asks its neighbours for what is greater than its greatest value
# next: acknowledged this particular value
# rule: 7, 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    def on_init(self, msg):
        self.node.on("after", self.on_after)
        super().on_init(msg)

    def on_after(self, msg):
        later = [value for value in self.values if value > msg["body"]["value"]]
        if later:
            self.tell(msg["src"], later)

    def round(self):
        for name in self.unconfirmed:
            self.node.send(name, {"type": "after", "value": max(self.values, default=0)})
        self.node.timer("round", neighbours.ROUND_MS, self.round)


neighbours.main(Wrong)
