# test: once  keeps the sessions by the sender's name: who asks again through another door is somebody else
# next: get applied, and does the reply go to the right client
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def command(self, msg):
        return {**super().command(msg), "session": msg["src"]}


raft_kv.main(Wrong)
