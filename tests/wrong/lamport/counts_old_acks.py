# test: use-five  the acknowledgements of an earlier request count for the next one
# next: received a later timestamp from every other node
# rule: 10, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
from lamport import Lamport, main


class Wrong(Lamport):
    acknowledged = frozenset()

    def on_ack(self, msg):
        self.acknowledged |= {msg["src"]}
        super().on_ack(msg)

    def all_are_later(self):
        return len(self.acknowledged) == len(self.others)


main(Wrong)
