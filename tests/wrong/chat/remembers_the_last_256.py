# test: crash-gone  n1 looks for duplicates only among the last 256 messages
# next: recognize a message that it already has
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def is_known(self, id):
        return any(id == other for other, _ in self.room[-256:])


chat.main(Wrong)
