# test: lock-keep  a polka for nil releases the lock
# next: after a polka for nil
# rule: 19
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import NIL, PRECOMMIT, Validator, main


class Wrong(Validator):
    def vote(self, kind, value):
        if kind == PRECOMMIT and self.polka() == NIL:
            self.locked_value, self.locked_round = NIL, -1
        super().vote(kind, value)


main(Wrong)
