# test: locality-remote  a job runs only on local machines
# next: ever accept a remote machine
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def accepts(self, job, machine):
        return self.is_local(job, machine)


main(Wrong)
