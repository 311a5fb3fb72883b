# test: recover-restart  only queues and jobs survive a restart
# next: also after a restart
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def on_init(self, msg):
        super().on_init(msg)
        self.machines = {}


main(Wrong)
