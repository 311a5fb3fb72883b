# test: count-restart  saves the clock ten milliseconds after it was seen
# next: save every change to its clock
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def set_clock(self, time):
        self.time = time
        self.node.timer("save", 10, lambda: self.node.save("time", self.time))
        return time


lamport.main(Wrong)
