# test: machines-return  a returning machine is told only once to kill its tasks
# next: even if a reply is lost
# rule: 24, 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def readmit(self, report):
        orphans = super().readmit(report)
        if orphans:
            self.expired.remove(report["name"])
        return orphans


main(Wrong)
