# test: round-silent  2f + 1 precommits for nil start the next round immediately
# next: even if all 2f + 1 precommits are for nil
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import NIL, PRECOMMIT, Validator, main


class Wrong(Validator):
    def skip_round(self):
        if self.count(PRECOMMIT, self.round, NIL) >= self.quorum:
            self.start_round(self.round + 1)
            return True
        return super().skip_round()


main(Wrong)
