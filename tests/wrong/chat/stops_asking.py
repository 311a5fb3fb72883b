# test: storm  a follower stops asking n1 after 40 s without a delivery
# next: detect a missing message
# rule: 3, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    delivered = 0

    def show(self, id, text):
        self.delivered = self.node.now()
        super().show(id, text)

    def again(self):
        if self.node.now() < max(self.life, self.delivered) + 40000:
            super().again()


chat.main(Wrong)
