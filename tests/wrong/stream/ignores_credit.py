# test: credit-pause  a source never refuses an event
# next: cost a credit
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Source):
    def has_credit(self):
        return True


stream.main(source_class=Wrong)
