# test: log-backup  answers success to every heartbeat, without a look at prev_log_index
# next: compare prev_log_term with its own entry
# rule: 11, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def append_entries(self, msg):
        self.is_heartbeat = not msg["body"]["entries"]
        super().append_entries(msg)

    def accepts(self, prev_index, prev_term):
        return self.is_heartbeat or super().accepts(prev_index, prev_term)

    def follow_commit(self, leader_commit, last_new_index):
        super().follow_commit(leader_commit, min(last_new_index, self.last_index()))


raft.main(Wrong)
