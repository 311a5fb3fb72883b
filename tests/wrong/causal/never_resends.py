# test: leaders-partition  each write is sent only once
# next: resend each of its writes
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def set_timer(self):
        pass


main(Wrong)
