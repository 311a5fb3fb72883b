# test: share-fair  launches stop when any pending task does not fit
# next: not the next one
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def next_job(self, machine):
        job = super().next_job(machine)
        blocked = any(self.pending(other) > 0 and not self.fits(other, machine) for other in self.jobs.values())
        return None if job and blocked and not self.may_preempt(job) else job


scheduler.main(Wrong)
