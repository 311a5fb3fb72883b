# test: room-garbage  does not look whether there is a text
# next: Can it alter a value, or accept a malformed message
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_say(self, msg):
        msg["body"]["text"] = str(msg["body"].get("text"))
        super().on_say(msg)


chat.main(Wrong)
