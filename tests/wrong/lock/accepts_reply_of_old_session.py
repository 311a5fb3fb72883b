# test: storm  a client matches a reply by its xid alone, so it accepts one that was meant for its previous incarnation
# next: -
# rule: 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongClient(lock.Client):
    def on_updated(self, msg):
        super().on_updated(dict(msg, body=dict(msg["body"], session=self.session)))


lock.main(client=WrongClient)
