# test: total-loss  the host knows the newest number of each node only: a text that was overtaken is never shown
# next: mistaken for a duplicate
# rule: 3, 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def is_known(self, id):
        life, number = id.rsplit("-", 1)
        return any(other.startswith(life + "-") and int(other.rsplit("-", 1)[1]) >= int(number) for other, _ in self.room)


chat.main(Wrong)
