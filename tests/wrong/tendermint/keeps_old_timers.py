# test: storm  the timers of a round keep running in the next one
# next: earlier round
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import PRECOMMIT, PROPOSE, Validator, main


class Wrong(Validator):
    def cancel_timeouts(self):
        if self.ledger.waiting and self.round >= 0 and self.step != PROPOSE and PRECOMMIT in self.timers:
            self.timers.discard(PRECOMMIT)
        super().cancel_timeouts()


main(Wrong)
