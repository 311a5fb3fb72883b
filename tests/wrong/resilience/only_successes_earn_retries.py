# test: retry-budget  a call that fails adds nothing to the retry budget
# next: Does every admitted call add to the budget
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def finish(self, call, error):
        call.upstream.budget.units -= bool(error) and call.upstream.budget.units > 0
        super().finish(call, error)


main(gateway=Wrong)
