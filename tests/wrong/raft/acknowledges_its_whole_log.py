# test: persist-churn-lossy  a follower says that it has all of its log in common with the leader, and the leader believes it
# next: how many nodes had acknowledged entry
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def append_entries(self, msg):
        reply = self.node.reply
        self.node.reply = lambda m, body: reply(m, dict(body, match_index=self.last_index()))
        super().append_entries(msg)
        self.node.reply = reply

    def on_append_answer(self, peer, number, prev, last, body):
        super().on_append_answer(peer, number, prev, min(body["match_index"], self.last_index()), body)


raft.main(Wrong)
