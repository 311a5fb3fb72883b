# test: total-busy  remembers one person who waits for an answer: on each node two of them speak
# next: keep track of several waiting clients
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_say(self, msg):
        self.person = msg
        super().on_say(msg)

    def show(self, id, text):
        if id in self.mine:
            self.mine[id] = text, self.person
        super().show(id, text)


chat.main(Wrong)
