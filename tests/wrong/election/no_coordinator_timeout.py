# test: bully-crash  a node that got an answer waits forever
# next: wait for a coordinator message
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def on_answer(self, msg):
        if self.electing:
            self.node.cancel_timer("timeout")


main(bully=Wrong)
