# test: count-one  a receipt takes the greater of the two numbers, and does not add one: at 3 and 3 it stays at 3
# next: check the receive rule
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def receive(self, time):
        return self.set_clock(max(self.time, time))


lamport.main(Wrong)
