"""Every log starts with one committed entry for each initial member, as in etcd."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Variant(raft.Raft):
    def load(self):
        super().load()
        members = self.snapshot["members"]
        if self.last_index() == 0 and self.node.node_id in members:
            self.term = max(self.term, 1)
            self.save_term_and_vote()
            self.add([{"term": 1, "command": None, "members": members} for _ in members])
            self.save_log(1)

    def start(self, msg):
        super().start(msg)
        if self.snapshot["index"] == 0 and self.log and self.term_at(1) == 1:
            self.set_commit(len(self.snapshot["members"]))

    def become_candidate(self):
        self.term = max(self.term, 1)
        super().become_candidate()


raft.main(Variant)
