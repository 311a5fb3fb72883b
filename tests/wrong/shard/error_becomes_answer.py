# test: hash-four  an error that another node gives is passed on as a value
# next: relay that error
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def pass_on(self, msg, act):
        reply = self.node.reply

        def answer(to, body):
            if to is msg and body.get("code") == 20:
                body = {"type": "get_ok", "value": 0}
            reply(to, body)
        self.node.reply = answer
        super().pass_on(msg, act)


shard.main(Wrong)
