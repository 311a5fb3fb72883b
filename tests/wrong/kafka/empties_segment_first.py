# test: epoch-restart  a segment is emptied with one save, and rewritten with the next
# next: whole after each save
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def open_log(self):
        class Log(kafka.Log):
            def save(self, first):
                self.node.save(f"segment-{first}", [])
                super().save(first)
        return Log(self.node)


kafka.SEGMENT = 32
kafka.main(Wrong)
