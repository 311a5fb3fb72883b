# test: crash-back  takes its start time in seconds for its incarnation number
# next: reuse message IDs
# rule: 16 then 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_init(self, msg):
        super().on_init(msg)
        self.life //= 1000


chat.main(Wrong)
