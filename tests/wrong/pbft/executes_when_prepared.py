# test: view-alone  it executes a request before others know that it is prepared
# next: Did each have 2f + 1 matching votes
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def say_once(self, type, number, digest):
        if type == "commit" and ("commit", self.view, number) not in self.said:
            self.decided[number] = digest
        super().say_once(type, number, digest)
        self.execute()


main(Wrong)
