# test: room-three  asks whether there is a text, and an empty one counts as none
# next: An empty string is a valid chat message
# rule: 1, 9 then 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_say(self, msg):
        if msg["body"].get("text"):
            super().on_say(msg)
        else:
            self.node.reply_error(msg, 12, "say needs a text")


chat.main(Wrong)
