# test: epoch-diverge  a truncation leaves the later segment files, which return when the log has regrown to them
# next: from every file of the log
# rule: 24 then 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka  # noqa: E402


class Segments(kafka.Log):
    def truncate(self, end):
        del self.entries[end:]
        self.ids = {entry["id"] for entry in self.entries}
        self.save(end - end % kafka.SEGMENT)


class Wrong(kafka.Broker):
    def open_log(self):
        return Segments(self.node)


kafka.SEGMENT = 32
kafka.main(broker=Wrong)
