# test: outbox-crash  n1 saves its file without the answered request, and then with the next one
# next: saved in one write
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
from saga import Orchestrator, main


class Wrong(Orchestrator):
    def after_buy(self, trip, step, granted):
        self.save()
        super().after_buy(trip, step, granted)


main(orchestrator=Wrong)
