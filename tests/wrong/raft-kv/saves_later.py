# test: read-crash  the log is written every 20 ms, to spare the disk; what is confirmed meanwhile may be lost
# next: Are entries saved
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def save_log(self):
        self.node.timer("save", 20, super().save_log)


raft_kv.main(Wrong)
