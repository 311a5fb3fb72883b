# test: return-half  nobody ever pings a dead node
# next: probe members that it has declared dead
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def ping_dead(self):
        pass


main(Wrong)
