# test: log-no-quorum  counts answers for an entry, and not who has given them
# next: how many nodes had acknowledged entry
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def become_leader(self):
        self.answers = {}
        super().become_leader()

    def on_match(self, peer, number, index):
        for i in range(self.commit + 1, index + 1):
            self.answers[i] = self.answers.get(i, 0) + 1
        super().on_match(peer, number, index)

    def majority_match(self):
        enough = [i for i, n in self.answers.items() if n + 1 >= self.majority()]
        return max(enough + [super().majority_match()])


raft.main(Wrong)
