# test: member-add  an installed snapshot sets the members, although the log keeps a later change
# next: after it installs a snapshot
# rule: 35
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def adopt_snapshot(self, snapshot):
        super().adopt_snapshot(snapshot)
        del self.changes[1:]


raft.main(Wrong)
