# test: member-remove-leader  acknowledges a change that is in its log, but not committed
# next: only in the log
# rule: 36
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def reconfigure(self, msg):
        body = msg["body"]
        if self.role == "leader" and (body.get("add") in self.members() or
                                      body.get("remove") in set(self.node.node_ids) - set(self.members())):
            self.node.reply(msg, {"type": "reconfigure_ok", "members": self.members()})
        else:
            super().reconfigure(msg)


raft.main(Wrong)
