# test: breaker-recover  an open breaker stays open
# next: let a probe through
# rule: 15, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Breaker, main


class Wrong(Breaker):
    def allows(self, now):
        return self.state == "closed"


main(breaker=Wrong)
