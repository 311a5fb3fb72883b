# test: round-silent  after a polka for nil, it waits for the prevote timeout
# next: count the prevotes for nil
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
import tendermint


class Wrong(tendermint.Validator):
    def polka(self):
        value = super().polka()
        return None if value == tendermint.NIL else value


tendermint.main(Wrong)
