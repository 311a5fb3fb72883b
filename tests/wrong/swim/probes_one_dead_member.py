# test: storm  only the last dead member is ever pinged
# next: each of them
# rule: 18, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import DEAD, Swim, main


class Wrong(Swim):
    def ping_dead(self):
        for name in [name for name, (_, state) in self.known.items() if state == DEAD][-1:]:
            self.ask(name, {"type": "ping"}, lambda ok: None, self.period)


main(Wrong)
