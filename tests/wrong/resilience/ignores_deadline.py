# test: deadline-expire  every attempt gets the same timeout
# next: compute the deadline
# rule: 6, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def attempt_timeout(self, call):
        return 300


main(gateway=Wrong)
