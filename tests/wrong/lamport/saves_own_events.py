# test: count-restart  answers a receive without saving the clock
# next: save every change to its clock
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def receive(self, time):
        self.time = max(self.time, time) + 1
        return self.time


lamport.main(Wrong)
