# test: storm  a leader appends a change although the previous one is not committed
# next: check that the previous one is committed
# rule: 37
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
from raft import Raft, main


class Wrong(Raft):
    def may_reconfigure(self):
        return self.term_at(self.commit) == self.term


main(Wrong)
