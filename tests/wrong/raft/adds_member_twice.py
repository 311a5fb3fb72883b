# test: member-add  who is a member already and is added again counts twice
# next: how many nodes had acknowledged entry
# rule: 35, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def reconfigure(self, msg):
        add = msg["body"].get("add")
        if self.role == "leader" and self.may_reconfigure() and add in self.members():
            self.append_for(msg, {"term": self.term, "command": None, "members": self.members() + [add]})
        else:
            super().reconfigure(msg)


raft.main(Wrong)
