# test: storm  an idle backend runs a job that is longer than its timeout
# next: backlog plus service_ms
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
import resilience


class Wrong(resilience.Backend):
    def should_shed(self, takes_ms, timeout_ms):
        return takes_ms > max(timeout_ms, self.service_ms)


resilience.main(backend=Wrong)
