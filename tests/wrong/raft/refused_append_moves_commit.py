# test: elect-stale-leader  commits as far as a message says whose entries it has refused
# next: -
# rule: 11, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def append_entries(self, msg):
        super().append_entries(msg)
        if msg["body"]["term"] == self.term:
            self.follow_commit(msg["body"]["leader_commit"], self.last_index())


raft.main(Wrong)
