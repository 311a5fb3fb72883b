# test: total-loss  a follower stops asking for more after 10 s without a delivery
# next: detect a missing message
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    active = None

    def show(self, id, text):
        self.active = self.node.now()
        super().show(id, text)

    def again(self):
        if self.mine or self.early or self.active is None or self.node.now() < self.active + 10000:
            super().again()
        else:
            self.node.timer("again", chat.AGAIN_MS, self.again)


chat.main(Wrong)
