# test: member-unknown  takes entries only from the members that it knows
# next: -
# rule: 40
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def append_entries(self, msg):
        if msg["src"] in self.members():
            super().append_entries(msg)


raft.main(Wrong)
