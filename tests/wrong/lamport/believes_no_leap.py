# test: count-one  a stamp that is far ahead of its own clock is taken for an error
# next: check the receive rule
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def receive(self, time):
        return super().receive(time) if time <= self.time + 20 else self.tick()


lamport.main(Wrong)
