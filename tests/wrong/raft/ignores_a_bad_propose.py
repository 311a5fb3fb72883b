# test: garbage  a propose without a command gets no reply
# next: check that the command is a string
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def propose(self, msg):
        if type(msg["body"].get("command")) is str:
            super().propose(msg)


raft.main(Wrong)
