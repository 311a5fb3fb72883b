# test: machines-restart  the time that the scheduler was down counts as silence
# next: whole interval
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def on_init(self, msg):
        super().on_init(msg)
        self.heard = dict.fromkeys(self.machines, float("-inf"))


main(Wrong)
