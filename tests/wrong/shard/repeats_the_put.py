# test: storm  a put that was passed on is sent again when no answer comes
# next: -
# rule: 22
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def pass_on(self, msg, act):
        home = self.home(self.map["now"], msg["body"]["key"])
        if home == self.node.node_id:
            super().pass_on(msg, act)
            return

        def answered(answer):
            body = {key: value for key, value in answer["body"].items() if key not in ("in_reply_to", "msg_id")}
            if body["type"] == "later" or body.get("code") == 0:
                self.wait(lambda: self.serve(msg, act))
            else:
                self.node.reply(msg, body)
        self.node.rpc(home, msg["body"], answered, shard.RETRY_MS)


shard.main(Wrong)
