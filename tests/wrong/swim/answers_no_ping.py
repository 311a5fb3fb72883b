# test: ping-calm  it has no handler for a ping, so each one gets error 10
# next: -
# rule: 3 then 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def ping(self, msg):
        self.node.reply_error(msg, 10, "not supported")


main(Wrong)
