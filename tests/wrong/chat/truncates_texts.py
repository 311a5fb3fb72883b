# test: room-three  keeps only the first 1,024 characters of a text
# next: Can it alter a value
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def show(self, id, text):
        super().show(id, text[:1024])


chat.main(Wrong)
