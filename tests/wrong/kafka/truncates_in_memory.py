# test: epoch-diverge  the log on disk only grows, so truncated entries return after a restart
# next: truncation saved to disk
# rule: 24 then 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka  # noqa: E402


class Journal(kafka.Log):
    def __init__(self, node):
        super().__init__(node)
        self.saved = node.load("journal") or []
        self.entries = list(self.saved)
        self.ids = {entry["id"] for entry in self.entries}

    def save(self, first):
        pass

    def append(self, entries):
        super().append(entries)
        self.saved += entries
        self.node.save("journal", self.saved)


class Wrong(kafka.Broker):
    def open_log(self):
        return Journal(self.node)


kafka.main(broker=Wrong)
