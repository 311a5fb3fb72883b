# test: breaker-recover  a half-open breaker lets every call through
# next: while the probe is in flight
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Breaker, main


class Wrong(Breaker):
    def allows(self, now):
        return super().allows(now) or self.state == "half-open"


main(breaker=Wrong)
