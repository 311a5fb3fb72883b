# test: storm  a join is tried only three times
# next: retry after a timeout
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def join(self, msg):
        msg["tries"] = msg.get("tries", 0) + 1
        if msg["tries"] <= 3:
            super().join(msg)


main(Wrong)
