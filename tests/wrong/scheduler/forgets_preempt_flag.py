# test: storm  no queue preempts after a restart
# next: also after a restart
# rule: 20, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def on_init(self, msg):
        super().on_init(msg)
        for queue in self.queues.values():
            queue["preempt"] = False


main(Wrong)
