# test: persist-all  a restarted node loads at most 1,024 entries
# next: does init load them all
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def load(self):
        super().load()
        del self.log[1024:]


raft.main(Wrong)
