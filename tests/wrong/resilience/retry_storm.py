# test: overload-recovery  only timeouts and retries, so the overload sustains itself
# next: retry storm
# rule: 21, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Backend, Breaker, Gateway, main


class EagerGateway(Gateway):
    def has_free_slot(self, upstream):
        return True

    def may_retry(self, call, backoff_ms):
        return call.attempts < 3 and self.node.now() + backoff_ms < call.deadline


class NoBreaker(Breaker):
    def allows(self, now):
        return True


class PatientBackend(Backend):
    def should_shed(self, takes_ms, timeout_ms):
        return False


main(EagerGateway, NoBreaker, PatientBackend)
