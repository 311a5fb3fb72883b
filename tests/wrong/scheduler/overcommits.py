# test: fifo-fit  a task is launched whenever any memory is free
# next: does the free memory account
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def fits(self, job, machine):
        return self.free(machine) > 0


main(Wrong)
