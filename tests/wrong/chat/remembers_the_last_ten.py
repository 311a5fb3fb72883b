# test: storm  the host knows the last ten ids, and takes an older copy for something new
# next: recognize a message that it already has
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def is_known(self, id):
        return any(id == other for other, _ in self.room[-10:])


chat.main(Wrong)
