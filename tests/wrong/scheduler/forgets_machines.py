# test: recover-restart  only queues and jobs survive a restart
# next: remember the launches and reports of every machine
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
