# part: saga
"""The orchestrator of part 2: it sends each request once."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Once(saga.Orchestrator):
    def relay(self):
        pass


saga.main(Once)
