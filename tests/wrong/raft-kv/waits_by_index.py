# test: read-leader-cut  a client that waits for an index gets the answer to whatever is applied there, also when a new leader has put it there
# next: the one this client submitted
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def give_up_waiting(self):
        pass


raft_kv.main(Wrong)
