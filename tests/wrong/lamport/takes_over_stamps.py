# test: count-one  a receipt sets the clock after the message, also when the clock was ahead
# next: check the receive rule
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def receive(self, time):
        return self.set_clock(time + 1)


lamport.main(Wrong)
