# test: member-add  a change of the members counts from its commit on, not from its place in the log on
# next: the latest configuration
# rule: 35
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def members(self):
        return self.committed_members()


raft.main(Wrong)
