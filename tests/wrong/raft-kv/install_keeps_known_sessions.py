# test: snap-sessions  installing a snapshot adds only the sessions that the node lacks
# next: restore the session table
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def install(self, snapshot):
        known = self.store.sessions
        super().install(snapshot)
        self.store.sessions.update(known)


raft_kv.main(Wrong)
