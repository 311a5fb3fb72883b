# test: storm  install_snapshot has the latest members, even if they are not committed
# next: and when it sends one
# rule: 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def ask(self, peer, question, on_answer):
        if question["type"] == "install_snapshot":
            question = dict(question, members=self.members())
        super().ask(peer, question, on_answer)


raft.main(Wrong)
