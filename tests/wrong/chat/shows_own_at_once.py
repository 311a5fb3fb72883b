# test: total-busy  shows what was said here at once, and the texts of others when they have a place
# next: while an earlier one could still arrive
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_say(self, msg):
        super().on_say(msg)
        for id in list(self.mine):
            self.show(id, self.mine[id][0])

    def show(self, id, text):
        if not self.is_known(id):
            super().show(id, text)


chat.main(Wrong)
