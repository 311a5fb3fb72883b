# test: tcc-timeout  n1 ignores a refusal, and cancels only when its timer fires
# next: wait for its timer
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def on_reply(self, msg):
        if msg["body"]["type"] != "try_reserve_ok" or msg["body"]["granted"]:
            super().on_reply(msg)


saga.main(Wrong)
