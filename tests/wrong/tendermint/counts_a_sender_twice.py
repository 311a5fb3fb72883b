# test: vote-quorum  it counts messages, not their authors
# next: count distinct authors
# rule: 4
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def key_of(self, body):
        return (*super().key_of(body), id(body))

    def count(self, kind, round, value=None):
        return len(self.messages(kind, round, value))


main(Wrong)
