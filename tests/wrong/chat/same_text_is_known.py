# test: room-three  knows a text by its words: whoever says "yes" after somebody else has said nothing
# next: by text instead of by ID
# rule: 4 then 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def give_place(self, id, text):
        if text not in [other for _, other in self.room]:
            super().give_place(id, text)


chat.main(Wrong)
