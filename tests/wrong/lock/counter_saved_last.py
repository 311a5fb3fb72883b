# test: fence-restart  the counter is saved after the znodes, in a file of its own
# next: save its counter
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
from lock import Server, main


class Wrong(Server):
    def save(self):
        super().save()
        self.node.save("counter", self.counter)

    def restore(self):
        super().restore()
        self.counter = self.node.load("counter") or 0


main(server=Wrong)
