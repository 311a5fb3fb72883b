# test: deadline-backend  tune forgets the jobs in the queue
# next: leave the queue unchanged
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Backend, main


class Wrong(Backend):
    def on_tune(self, msg):
        self.busy_until = 0
        super().on_tune(msg)


main(backend=Wrong)
