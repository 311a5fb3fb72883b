# test: log-agree  a leader takes for copied what it has only sent
# next: how many nodes had acknowledged entry
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def send_entries(self, peer, entries):
        super().send_entries(peer, entries)
        follower = self.followers[peer]
        follower.match = follower.next - 1 + len(entries)
        self.advance_commit()


raft.main(Wrong)
