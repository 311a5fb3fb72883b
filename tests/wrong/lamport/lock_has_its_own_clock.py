# test: storm  the lock's messages use a second clock
# next: timestamp
# rule: 11, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    other = 0

    def checked(self, type, handler):
        inner = super().checked(type, handler)

        def with_other_clock(msg):
            self.time, self.other = self.other, self.time
            inner(msg)
            self.time, self.other = self.other, self.time
        return with_other_clock if type in ("lock", "unlock", "request", "ack", "release") else inner


lamport.main(Wrong)
