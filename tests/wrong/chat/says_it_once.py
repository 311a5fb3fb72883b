# test: room-loss  hands a text in once, and waits
# next: retransmitted after a loss
# rule: 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def again(self):
        if self.node.node_id != self.host:
            self.node.send(self.host, {"type": "more", "place": len(self.room)})
        self.node.timer("again", chat.AGAIN_MS, self.again)


chat.main(Wrong)
