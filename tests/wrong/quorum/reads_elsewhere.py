# test: enough-own  a get is passed on to the next replica
# next: include its own copy in reads
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def on_get(self, msg):
        if msg["src"] in self.node.node_ids or self.check(msg) is None:
            super().on_get(msg)
        else:
            body = {"type": "get", "key": msg["body"]["key"]}
            self.node.rpc(self.others[0], body, lambda answer: self.node.reply(msg, {
                key: value for key, value in answer["body"].items() if key not in ("msg_id", "in_reply_to")}))


quorum.main(Wrong)
