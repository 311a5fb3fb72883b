# test: count-two  the message has no stamp, so its receiver cannot know how late it is
# next: this message has no timestamp
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_send(self, msg):
        self.tick()
        self.node.send(msg["body"]["to"], {"type": "note"})
        self.node.reply(msg, {"type": "send_ok"})

    def on_note(self, msg):
        self.tick()


lamport.NEEDS["note"] = {}
lamport.main(Wrong)
