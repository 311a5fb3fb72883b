# test: machines-expire  an expired machine loses its finished tasks too
# next: had finished before
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def expire_silent_machines(self):
        super().expire_silent_machines()
        for name in self.expired:
            self.machines[name]["done"] = {}


main(Wrong)
