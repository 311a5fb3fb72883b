# test: outbox-crash  a restarted n1 does not send its saved outbox
# next: does the relay run after a restart
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def resume(self):
        pass


saga.main(orchestrator=Wrong)
