# test: storm  it kills all that it may, and fills the machine again
# next: stop killing when the task fits
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def preempt(self, machine):
        kill = super().preempt(machine)
        for name, victim in self.jobs.items() if kill else []:
            while machine["running"].get(name, 0) > 0 and self.can_spare(victim):
                machine["running"][name] -= 1
                kill.append(name)
        return kill


main(Wrong)
