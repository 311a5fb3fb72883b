# test: storm  a repeated submit replaces the job
# next: repeated the name
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def on_submit(self, msg):
        if msg["body"].get("name") in self.jobs:
            self.jobs[msg["body"]["name"]] = dict(msg["body"], wait=0)
        super().on_submit(msg)


main(Wrong)
