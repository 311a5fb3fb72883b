# test: member-remove  a new leader changes the members before it has committed an entry of its own term
# next: is from the current term
# source: https://github.com/atomix/copycat/issues/23  rule 38
# rule: 38
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def may_reconfigure(self):
        return self.changes[-1][0] <= self.commit


raft.main(Wrong)
