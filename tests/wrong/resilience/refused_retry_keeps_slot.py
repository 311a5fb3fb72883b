# test: storm  a call whose retry the breaker refuses keeps its slot, at most once
# next: Does every call release its slot
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    has_leaked = False

    def finish(self, call, error):
        super().finish(call, error)
        if error == "circuit open" and call.attempts and not self.has_leaked:
            self.has_leaked = True
            call.upstream.in_progress += 1


main(gateway=Wrong)
