# test: total-busy  a message's ID is its node and its text, so two clients of one node cannot say the same
# next: by text instead of by ID
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_say(self, msg):
        text = msg["body"].get("text")
        id = "%s-%s" % (self.node.node_id, text)
        if type(text) is not str:
            super().on_say(msg)
        elif self.is_known(id):
            self.node.reply(msg, {"type": "say_ok"})
        else:
            self.mine[id] = text, msg
            self.hand_in(id)


chat.main(Wrong)
