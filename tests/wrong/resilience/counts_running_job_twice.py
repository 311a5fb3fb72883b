# test: storm  a running job counts twice towards the backlog
# next: Does the backlog shrink while a job runs
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Backend, main


class Wrong(Backend):
    def should_shed(self, takes_ms, timeout_ms):
        return takes_ms + (self.service_ms if takes_ms > self.service_ms else 0) > timeout_ms


main(backend=Wrong)
