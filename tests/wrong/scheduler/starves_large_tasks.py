# test: share-large  small tasks take every gap
# next: smaller tasks take every gap
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def accepts(self, job, machine):
        return self.fits(job, machine) and super().accepts(job, machine)


main(Wrong)
