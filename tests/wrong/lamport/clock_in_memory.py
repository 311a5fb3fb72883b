# test: count-restart  the clock is only in memory
# next: save every change to its clock
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def set_clock(self, time):
        self.time = time
        return time


lamport.main(Wrong)
