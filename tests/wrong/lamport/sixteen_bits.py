# test: count-one  the clock has sixteen bits
# next: check the receive rule
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def set_clock(self, time):
        return super().set_clock(time % 2**16)


lamport.main(Wrong)
