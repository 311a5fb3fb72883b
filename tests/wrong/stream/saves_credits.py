# test: credit-pause  a restore brings back the credits that the source had at its checkpoint
# next: have 8 credits
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Source):
    saved = {0: stream.CREDITS}

    def on_checkpoint(self, msg):
        self.saved[msg["body"]["id"]] = self.credits
        super().on_checkpoint(msg)

    def restore(self, id):
        self.credits = max(4, self.saved.get(id, stream.CREDITS))
        return super().restore(id)


stream.main(source_class=Wrong)
