# test: chain-path  a middle node relays each acknowledgement once, and never repeats it
# next: acknowledge again
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def on_append(self, msg):
        if self.successors:
            self.acknowledge = lambda: None
        super().on_append(msg)
        vars(self).pop("acknowledge", None)


main(chain=Wrong)
