# test: overload-goodput  the bulkhead admits one call too many
# next: hold its slot until it is answered
# rule: 17
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import SLOTS, Gateway, main


class Wrong(Gateway):
    def has_free_slot(self, upstream):
        return upstream.in_progress <= SLOTS


main(Wrong)
