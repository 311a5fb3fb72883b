# test: room-loss  does not ask for what it has missed
# next: How does n5 detect a missing message
# rule: 3 then 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def again(self):
        for id in list(self.mine):
            self.hand_in(id)
        self.node.timer("again", chat.AGAIN_MS, self.again)


chat.main(Wrong)
