# test: crash-gone  after a crash it gives its texts the ids of its former life
# next: Does it reuse message IDs
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_init(self, msg):
        super().on_init(msg)
        self.life = 0


chat.main(Wrong)
