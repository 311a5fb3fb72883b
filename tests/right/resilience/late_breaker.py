"""The other ends of the lesson's ranges: a breaker that opens late and briefly, and retries without backoff."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Breaker, Gateway, main


class LateBreaker(Breaker):
    """Lets one probe through in each open period. Any failure starts that period again."""

    def allows(self, now):
        if self.failures >= 10 and now - self.opened_at < 500:
            return False
        self.opened_at = now
        self.state = "half-open" if self.failures >= 10 else "closed"
        return True

    def record(self, succeeded, is_probe, now):
        if not succeeded:
            self.failures, self.opened_at = self.failures + 1, now
        elif is_probe or self.failures < 10:
            self.failures = 0


class Immediate(Gateway):
    def on_result(self, call, succeeded, is_probe):
        call.upstream.breaker.record(succeeded, is_probe, self.node.now())
        if not succeeded and self.may_retry(call, 0):
            self.attempt(call)
        else:
            self.finish(call, "" if succeeded else "failed")


main(Immediate, LateBreaker)
