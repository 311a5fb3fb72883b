# test: repair-read  a stale coordinator repairs the other replicas, but not itself
# next: read repair
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def repair(self, key, states):
        self.learn = lambda key, state: None
        super().repair(key, states)
        del self.learn


main(Wrong)
