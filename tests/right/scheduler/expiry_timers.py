# part: machines
"""Expires a machine from a timer instead of at the next heartbeat, and a little early."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Timers(Scheduler):
    def on_init(self, msg):
        super().on_init(msg)
        for name in self.machines:
            self.watch(name)

    def watch(self, name):
        self.node.timer(name, self.node.config["expiry_ms"] * 0.92, lambda: self.expire(name))

    def expire(self, name):
        if name not in self.expired:
            self.expired.append(name)
            self.machines[name]["running"] = {}

    def expire_silent_machines(self):
        pass

    def readmit(self, report):
        self.watch(report["name"])
        return super().readmit(report)


main(Timers)
