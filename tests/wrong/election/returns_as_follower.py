# test: detect-return  a restarted node waits for heartbeats and follows their sender
# next: when it starts
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def on_init(self, msg):
        self.expect_heartbeat()

    def on_heartbeat(self, msg):
        self.follow(msg["src"])


main(bully=Wrong)
