# test: churn-crash  each get restarts the timer
# next: Does a request restart the timer
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def on_get(self, msg):
        self.node.timer("period", self.period_ms, self.maintain)
        super().on_get(msg)


main(Wrong)
