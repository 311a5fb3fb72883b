# test: tcc-crash  a restarted n1 retries an undecided trip without a timeout
# next: give each a new timeout
# rule: 25, 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def resume(self):
        self.relay()


saga.main(Wrong)
