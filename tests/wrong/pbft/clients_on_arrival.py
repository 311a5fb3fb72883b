# test: checkpoint-log  a client enters the checkpointed state when its request arrives, not when it is executed
# next: clients whose requests have only arrived
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def request(self, msg):
        self.last.setdefault(msg["src"], 0)
        super().request(msg)


main(Wrong)
