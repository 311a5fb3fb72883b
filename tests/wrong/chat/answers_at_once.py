# test: room-three  says say_ok when it has heard it, and not when it stands in the room
# next: reply before it appends the message
# rule: 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_say(self, msg):
        super().on_say(msg)
        self.node.reply(msg, {"type": "say_ok"})


chat.main(Wrong)
