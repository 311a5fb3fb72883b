# test: snap-sessions  a snapshot's sessions are saved after its map, in another file
# next: restore the session table
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def save_snapshot(self):
        super().save_snapshot()
        self.node.save("sessions", self.snapshot["store"]["sessions"])

    def on_init(self, msg):
        super().on_init(msg)
        self.store.sessions = self.node.load("sessions") or {}


raft_kv.main(Wrong)
