# test: quorum-slow  a read skips the write-back if all counters are equal
# next: before a majority has it
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main  # noqa: E402


class Wrong(Cap):
    def on_cp_read(self, msg):
        time, self.times = self.copies["cp"].time, getattr(self, "times", [])
        start = len(self.times)

        def on_quorum():
            if all(other == time for other in self.times[start:]):
                self.node.reply(msg, {"type": "cp_read_ok", "value": self.copies["cp"].value})
            else:
                self.write_back(msg)
        self.exchange(on_quorum, lambda: self.refuse(msg))

    def merge(self, register, copy):
        if register == "cp" and hasattr(self, "times"):
            self.times.append(copy.time)
        super().merge(register, copy)


main(Wrong)
