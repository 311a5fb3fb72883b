# test: machines-return  tasks that finish on an expired machine count
# next: had finished before
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def record_report(self, report):
        self.uncounted = {}
        return super().record_report(report)


main(Wrong)
