"""Receiving a message of the lock only raises the clock to its timestamp, as in Ricart and Agrawala's paper."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class CountsSends(lamport.Lamport):
    def hear(self, msg):
        if msg["body"]["type"] == "note":
            return super().hear(msg)
        self.set_clock(max(self.time, msg["body"]["time"]))
        self.heard[msg["src"]] = msg["body"]["time"]
        self.look()


lamport.main(CountsSends)
