# test: crash-back  resubmits pending posts under new IDs after a restart
# next: keep its ID
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_init(self, msg):
        super().on_init(msg)
        for request in self.node.load("outbox") or []:
            self.on_say(request)

    def on_say(self, msg):
        super().on_say(msg)
        self.save_outbox()

    def show(self, id, text):
        mine = id in self.mine
        super().show(id, text)
        if mine:
            self.save_outbox()

    def save_outbox(self):
        self.node.save("outbox", [request for _, request in self.mine.values()])


chat.main(Wrong)
