# test: credit-align  each barrier costs a credit, which never comes back
# next: return a credit
# rule: 20, 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Source):
    def on_checkpoint(self, msg):
        self.credits -= 1
        super().on_checkpoint(msg)


stream.main(source_class=Wrong)
