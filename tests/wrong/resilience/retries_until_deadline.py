# test: retry-transient  the attempts of a call are not counted
# next: what ends the retries
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def may_retry(self, call, backoff_ms):
        return self.node.now() + backoff_ms < call.deadline and call.upstream.budget.take()


main(gateway=Wrong)
