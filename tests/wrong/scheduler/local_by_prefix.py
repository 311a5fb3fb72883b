# test: recover-restart  m1 is taken as local if m18 is
# next: its whole name
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def is_local(self, job, machine):
        return not job["local"] or any(name.startswith(machine["name"]) for name in job["local"])


scheduler.main(Wrong)
