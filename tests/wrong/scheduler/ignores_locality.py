# test: locality-wait  a job takes the first free machine
# next: the job's wait
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def accepts(self, job, machine):
        return True


main(Wrong)
