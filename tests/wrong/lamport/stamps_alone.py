# test: order  compares only the stamps: equal ones stay as they were given
# next: break ties by node name
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def place(self, time, name):
        return time


lamport.main(Wrong)
