# test: crash-back  takes n2-0-1 for a duplicate of n2-0-10
# next: mistaken for a duplicate of another post
# rule: 3 then 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def is_known(self, id):
        return any(other.startswith(id) for other, _ in self.room)


chat.main(Wrong)
