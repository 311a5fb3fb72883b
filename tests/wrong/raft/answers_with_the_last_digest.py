# test: log-follower  all that is committed is applied, and then all clients are answered, with one digest
# next: read the digest immediately after applying
# rule: 19
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
from raft import Raft, main


class Wrong(Raft):
    def apply_committed(self):
        answers, reply = [], self.node.reply
        self.node.reply = lambda msg, body: answers.append((msg, body))
        super().apply_committed()
        self.node.reply = reply
        for msg, body in answers:
            self.node.reply(msg, {**body, "digest": self.digest} if body["type"] == "propose_ok" else body)


main(Wrong)
