# test: storm  the precommit timeout starts only after the validator's own precommit
# next: in any step
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import PRECOMMIT, Validator, main


class Wrong(Validator):
    def start_timeout(self, step, ms):
        if step != PRECOMMIT or self.step == PRECOMMIT:
            super().start_timeout(step, ms)


main(Wrong)
