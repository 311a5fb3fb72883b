# test: total-loss  shows a text when it comes, and does not wait for the place in front of it
# next: while an earlier one could still arrive
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def show_what_fits(self):
        for place in sorted(self.early):
            id, text = self.early.pop(place)
            if not self.is_known(id):
                self.show(id, text)


chat.main(Wrong)
