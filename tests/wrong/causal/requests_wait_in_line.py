# test: roam-partition  waiting requests are released only from the head of the queue
# next: check each of them
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def can_serve(self, msg, context):
        is_new = "waits" not in msg
        msg["waits"] = True
        return super().can_serve(msg, context) and (is_new or not self.requests)


main(Wrong)
