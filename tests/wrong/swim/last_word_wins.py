# test: ping-crash  what a node hears last is right, however old it is
# next: -
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def is_newer(self, what, old):
        return what != old

    def news(self, to):
        return {name: self.known[name] for name in self.known}


main(Wrong)
