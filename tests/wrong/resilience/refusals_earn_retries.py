# test: limit-bulkhead  a call that the bulkhead refuses adds to the retry budget
# next: only an admitted call add to it
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def has_free_slot(self, upstream):
        upstream.budget.add(not super().has_free_slot(upstream))
        return super().has_free_slot(upstream)


main(gateway=Wrong)
