# test: breaker-recover  a successful probe refills the retry budget
# next: only an admitted call add to it
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def on_result(self, call, succeeded, is_probe):
        if succeeded and is_probe:
            call.upstream.budget.add(call.upstream.budget.capacity)
        super().on_result(call, succeeded, is_probe)


main(gateway=Wrong)
