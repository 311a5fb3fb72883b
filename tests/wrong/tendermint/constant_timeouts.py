# test: storm  timeouts do not grow with the round
# next: add 50 ms per round
# rule: 15, 16, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def start_timeout(self, step, base_ms):
        super().start_timeout(step, base_ms - 50 * self.round)


main(Wrong)
