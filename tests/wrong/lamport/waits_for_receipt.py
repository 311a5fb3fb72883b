# test: count-odd  answers send when the other node has answered the note: some are lost
# next: The answer was lost
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_send(self, msg):
        note = {"type": "note", "time": self.tick()}
        self.node.rpc(msg["body"]["to"], note, lambda answer: self.confirm(msg, answer))

    def on_note(self, msg):
        super().on_note(msg)
        self.node.reply(msg, {"type": "note_ok", "time": self.tick()})

    def confirm(self, msg, answer):
        if answer["body"]["type"] == "note_ok":
            self.receive(answer["body"]["time"])
            self.node.reply(msg, {"type": "send_ok"})


lamport.main(Wrong)
