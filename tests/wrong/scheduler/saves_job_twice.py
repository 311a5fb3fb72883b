# test: recover-restart  a new job is saved without its tasks, and then again with them
# next: between two saves
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def on_submit(self, msg):
        job = msg["body"]
        if job["name"] not in self.jobs:
            jobs = {**self.jobs, job["name"]: dict(job, tasks=0, wait=0)}
            self.node.save("state", [self.queues, jobs, self.machines, self.expired, self.uncounted])
        super().on_submit(msg)


scheduler.main(Wrong)
