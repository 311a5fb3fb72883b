# test: breaker-open  failures are not recorded
# next: does the breaker open
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Breaker, main


class Wrong(Breaker):
    def record(self, succeeded, is_probe, now):
        pass


main(breaker=Wrong)
