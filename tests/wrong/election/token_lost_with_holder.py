# test: ring-crash  no timeout replaces a lost token
# next: replaces a lost token
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Ring, main


class Wrong(Ring):
    def await_coordinator(self):
        self.node.cancel_timer("timeout")


main(ring=Wrong)
