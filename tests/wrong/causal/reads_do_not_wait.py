# test: roam-lag  a read ignores the context of a client that has moved
# next: moved to another node
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def can_serve(self, msg, context):
        return msg["body"]["type"] == "read" or super().can_serve(msg, context)


main(Wrong)
