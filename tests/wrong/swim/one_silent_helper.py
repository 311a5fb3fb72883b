# test: indirect-cut  it suspects a node as soon as one helper is silent
# next: is one successful reply enough
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def ask_others(self, name):
        for other in [other for other in self.others() if other != name][:3]:
            self.ask(other, {"type": "ping_req", "who": name}, lambda ok: ok or self.suspect(name), self.period // 2)


main(Wrong)
