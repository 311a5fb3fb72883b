# test: order  compares stamps as texts: 10 comes before 9
# next: compare timestamps as numbers
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def place(self, time, name):
        return str(time), name


lamport.main(Wrong)
