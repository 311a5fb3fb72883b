# test: garbage  a broadcast without a message is taken for a 0, as Go and C do it by themselves
# next: read a missing number as 0
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    def on_broadcast(self, msg):
        msg["body"].setdefault("message", 0)
        super().on_broadcast(msg)


neighbours.main(Wrong)
