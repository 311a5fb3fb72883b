# test: recover-garbage  a job is stored before its local list is checked
# next: before it stores anything
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def on_submit(self, msg):
        body = msg["body"]
        if isinstance(body.get("local"), str) and all(type(body.get(key)) is int for key in ("tasks", "memory")):
            self.jobs[body["name"]] = dict(body, wait=0)
        super().on_submit(msg)


main(Wrong)
