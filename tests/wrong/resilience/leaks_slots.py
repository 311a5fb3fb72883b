# test: limit-bulkhead  a failed call keeps its slot
# next: release its slot
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def finish(self, call, error):
        super().finish(call, error)
        call.upstream.in_progress += bool(error)


main(gateway=Wrong)
