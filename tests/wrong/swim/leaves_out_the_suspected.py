# test: suspect-pause  who is suspected is not among the living
# next: A suspected node must stay on that list
# rule: 13, 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, ALIVE, SUSPECTED, main


class Wrong(Swim):
    def members(self, msg):
        names = {state: [name for name in self.known if self.known[name][1] == state] for state in (ALIVE, SUSPECTED)}
        self.node.reply(msg, {"type": "members_ok", "alive": names[ALIVE], "suspected": names[SUSPECTED]})


main(Wrong)
