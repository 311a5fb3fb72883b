# test: breaker-recover  the count of failures starts again after ten quiet seconds
# next: however far apart
# rule: 13 then 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Breaker, main


class Wrong(Breaker):
    last_result = 0

    def record(self, succeeded, is_probe, now):
        if now - self.last_result > 10000:
            self.state, self.failures = "closed", 0
        self.last_result = now
        super().record(succeeded, is_probe, now)


main(breaker=Wrong)
