# test: retry-budget  the budget is checked before the backoff, and the token is taken after it
# next: take it in one step
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import MAX_ATTEMPTS, Gateway, main


class Wrong(Gateway):
    def may_retry(self, call, backoff_ms):
        budget = call.upstream.budget
        in_time = self.node.now() + backoff_ms < call.deadline
        return call.attempts < MAX_ATTEMPTS and in_time and budget.units >= budget.price

    def attempt(self, call):
        if call.attempts and not call.upstream.budget.take():
            call.upstream.budget.units = 0
        super().attempt(call)


main(gateway=Wrong)
