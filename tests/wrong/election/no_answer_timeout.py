# test: bully-elect  a node waits forever for an answer from crashed nodes
# next: when no higher node answers
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def await_answer(self):
        if not self.higher_nodes():
            self.win()
        else:
            self.node.cancel_timer("timeout")


main(bully=Wrong)
