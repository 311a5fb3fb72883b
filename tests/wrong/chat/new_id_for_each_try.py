# test: room-loss  a text that is handed in again gets a new place
# next: recognize a message that it already has
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def is_known(self, id):
        return False


chat.main(Wrong)
