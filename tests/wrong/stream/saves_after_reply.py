# test: barrier-restore  a source saves its checkpoint a millisecond after its reply
# next: before the node acknowledges
# rule: 8, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Source):
    def on_checkpoint(self, msg):
        id, state = msg["body"]["id"], {"offset": self.offset, "watermark": self.watermark}
        self.node.timer("save", 1, lambda: self.node.save(f"checkpoint-{id}", state))
        self.send(stream.OPERATOR, {"type": "barrier", "id": id})
        self.node.reply(msg, {"type": "checkpoint_ok"})


stream.main(source_class=Wrong)
