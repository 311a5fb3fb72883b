# test: snap-bounded  the log grows for ever
# next: delete applied entries from disk
# rule: 17
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def fold(self):
        pass


raft_kv.main(Wrong)
