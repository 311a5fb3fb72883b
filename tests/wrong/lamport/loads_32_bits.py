# test: storm  reads the saved clock as a 32-bit integer
# next: more than 32 bits
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_init(self, msg):
        super().on_init(msg)
        self.time %= 2**31


lamport.main(Wrong)
