# test: room-three  takes away what it believes to be superfluous: blanks at both ends, and doubled ones
# next: Can it alter a value
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def show(self, id, text):
        super().show(id, " ".join(text.split()))


chat.main(Wrong)
