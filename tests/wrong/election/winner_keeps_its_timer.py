# test: ring-cost  the winner's election timeout still fires
# next: leftover timer
# rule: 14, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Ring, main


class Wrong(Ring):
    def lead(self):
        super().lead()
        self.await_coordinator()


main(ring=Wrong)
