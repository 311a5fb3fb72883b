# test: crash-back  after a crash it shows what is said from then on
# next: while an earlier one could still arrive
# rule: 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    hidden = 0

    def on_lines(self, msg):
        first = self.life > 0 and not self.room
        super().on_lines(msg)
        self.hidden = len(self.room) if first else self.hidden

    def on_read(self, msg):
        self.node.reply(msg, {"type": "read_ok", "texts": [text for _, text in self.room[self.hidden:]]})


chat.main(Wrong)
