# test: count-two  a message between nodes does not move the clock
# next: check the receive rule
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_note(self, msg):
        pass


lamport.main(Wrong)
