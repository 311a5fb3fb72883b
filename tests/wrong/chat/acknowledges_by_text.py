# test: total-busy  a delivery acknowledges all waiting posts with the same text
# next: match a waiting client by its text
# rule: 6, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def show(self, id, text):
        super().show(id, text)
        for waiting, client in self.mine.values():
            if waiting == text:
                self.node.reply(client, {"type": "say_ok"})


chat.main(Wrong)
