# test: count-one  a receipt counts as any other event, whatever the message says
# next: check the receive rule
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def receive(self, time):
        return self.tick()


lamport.main(Wrong)
