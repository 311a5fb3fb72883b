# test: outbox-outage  a request is sent at most 50 times
# next: without a limit
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def send(self, messages):
        for message in messages:
            message["tries"] = message.get("tries", 0) + 1
        super().send([message for message in messages if message["tries"] <= 50])


saga.main(orchestrator=Wrong)
