# test: room-three  an id has a life and a number, and not the name of its node
# next: share its ID with another message
# rule: 3 then 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def is_known(self, id):
        return any(id.split("-")[1:] == other.split("-")[1:] for other, _ in self.room)


chat.main(Wrong)
