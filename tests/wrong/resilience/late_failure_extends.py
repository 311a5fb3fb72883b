# test: breaker-recover  the late failure of an earlier attempt restarts the open period
# next: late failure of an earlier attempt
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Breaker, main


class Wrong(Breaker):
    def record(self, succeeded, is_probe, now):
        super().record(succeeded, is_probe or not succeeded, now)


main(breaker=Wrong)
