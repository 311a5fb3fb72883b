# test: breaker-recover  the breaker is a counter, and a late success resets it while it is open
# next: only the probe's success close the breaker
# rule: 16, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
import resilience


class Wrong(resilience.Breaker):
    def allows(self, now):
        if self.failures >= 10 and now - self.opened_at < 500:
            return False
        self.opened_at = now
        return True

    def record(self, succeeded, is_probe, now):
        self.failures = 0 if succeeded else self.failures + 1
        self.opened_at = now


resilience.main(breaker=Wrong)
