# test: once-fifo  a message that equals the previous one counts as a retry
# next: keep equal messages apart
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
import broker


class Wrong(broker.Broker):
    previous = None

    def route(self, subject, msg):
        if self.previous != (subject, msg):
            super().route(subject, msg)
        self.previous = subject, msg


broker.main(Wrong)
