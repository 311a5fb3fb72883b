# test: member-remove-leader  a node that knows of its removal still starts elections
# next: check that it is a member
# rule: 42
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def may_campaign(self):
        return self.last_index() > 0 or super().may_campaign()

    def campaign(self):
        self.become_candidate()


raft.main(Wrong)
