# part: elect
"""Does not reply to an old leader, and has neither pre-vote nor a quorum check, like etcd's library by default."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Silent(raft.Raft):
    def append_entries(self, msg):
        if msg["body"]["term"] >= self.term:
            super().append_entries(msg)

    def campaign(self):
        self.become_candidate()

    def has_lost_majority(self):
        return False


raft.main(Silent)
