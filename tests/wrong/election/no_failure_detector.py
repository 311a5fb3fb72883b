# test: detect-crash  followers never time out
# next: detect that the leader has crashed
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def expect_heartbeat(self):
        self.node.cancel_timer("timeout")


main(bully=Wrong)
