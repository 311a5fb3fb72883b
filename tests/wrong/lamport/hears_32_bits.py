# test: storm  keeps the last timestamp of each node in 32 bits
# next: Is a stored timestamp truncated
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def all_are_later(self):
        self.heard = {name: time % 2**32 for name, time in self.heard.items()}
        return super().all_are_later()


lamport.main(Wrong)
