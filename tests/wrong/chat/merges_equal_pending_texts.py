# test: total-busy  takes a text that is still waiting on this node for a retry, although another client sent it
# next: by text instead of by ID
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def __init__(self):
        super().__init__()
        self.twins = {}  # id -> the later requests with the same text

    def on_say(self, msg):
        twin = next((id for id, (text, _) in self.mine.items() if text == msg["body"].get("text")), None)
        if twin is None:
            super().on_say(msg)
        else:
            self.twins.setdefault(twin, []).append(msg)

    def show(self, id, text):
        super().show(id, text)
        for msg in self.twins.pop(id, []):
            self.node.reply(msg, {"type": "say_ok"})


chat.main(Wrong)
