"""The backend runs each id once and keeps `tune` on disk. The gateway retries only with a second left."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
import resilience


class Deduplicating(resilience.Backend):
    def __init__(self, node):
        super().__init__(node)
        self.ends = {}  # id -> when its job ends
        self.service_ms, self.fail_next = node.load("tune") or (0, 0)

    def on_tune(self, msg):
        super().on_tune(msg)
        self.node.save("tune", [self.service_ms, self.fail_next])

    def on_work(self, msg):
        if resilience.reject_malformed(self.node, msg, "id:int timeout_ms:int"):
            return
        key, jobs = msg["body"]["id"], self.jobs
        if key in self.ends:
            self.jobs += 1
            self.node.timer(f"job {self.jobs}", max(0, self.ends[key] - self.node.now()),
                            lambda: self.node.reply(msg, {"type": "work_ok", "id": key}))
            return
        super().on_work(msg)
        if self.jobs > jobs:
            self.ends[key] = self.busy_until


class Reluctant(resilience.Gateway):
    def may_retry(self, call, backoff_ms):
        return call.deadline - self.node.now() >= 1000 and super().may_retry(call, backoff_ms)


resilience.main(Reluctant, backend=Deduplicating)
