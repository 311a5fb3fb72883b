# test: detect-return  the wait for a coordinator doubles, and is never reset
# next: wait for a coordinator message
# rule: 10, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    wait_ms = 500

    def on_answer(self, msg):
        if self.electing:
            self.node.timer("timeout", self.wait_ms, self.retry)

    def retry(self):
        self.wait_ms *= 2
        self.start_election()


main(bully=Wrong)
